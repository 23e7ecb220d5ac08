package io.waystation.store.lmdb;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a {@link Generation} is flushed to LMDB. The journal's fsyncs wait on the device
 * behind a flush, so small flushes shorten the slowest sends. Large ones cost less, so a generation
 * keeps growing while the flusher is busy or has just run. Immutable.
 *
 * @param earlyBytes the size from which an idle flusher takes a generation
 * @param fullBytes the size at which a generation is frozen and the next one starts
 */
record FlushPolicy(long earlyBytes, long fullBytes) {
    /** Below this size, the four fsyncs of a flush take longer than its data. */
    private static final long EARLY_BYTES_MIN = 2 << 20;

    /** For each queue, a flush may rewrite a page of the segment and one of the state. */
    private static final long BYTES_PER_QUEUE = 2 * 4096;

    /** Without this limit, the fsyncs of back-to-back small flushes slow down a saturated store. */
    private static final long EARLY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(40);

    static FlushPolicy of(StoreSettings settings) {
        long full = settings.lmdbBytes();
        boolean sendsAwaitFsync = settings.flush() == FlushMode.SYNC;
        return new FlushPolicy(sendsAwaitFsync ? Math.max(EARLY_BYTES_MIN, full / 4) : full, full);
    }

    boolean isFull(long bytes) {
        return bytes >= fullBytes;
    }

    /** Returns whether a generation is large enough, and its index pages would not outweigh it. */
    boolean isWorthFlushing(long bytes, int queues) {
        return bytes >= Math.max(earlyBytes, queues * BYTES_PER_QUEUE);
    }

    /**
     * Returns how long a generation that is worth flushing keeps growing, in nanoseconds.
     *
     * @param sinceFlushNs the time since the previous flush started
     */
    static long delayNs(boolean isFull, long sinceFlushNs) {
        return isFull ? 0 : Math.max(0, EARLY_INTERVAL_NS - sinceFlushNs);
    }
}
