package io.waystation.store.lmdb.size;

import io.waystation.internal.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The size of one queue. Messages that were stored before the store was opened, and that the cache
 * lacks, are counted in the background while new ones arrive. Thread-safe.
 */
public final class QueueSize {
    private static final long UNOPENED = -1;
    private static final QueueIndex.Limits STEP = new QueueIndex.Limits(128, 1 << 20, 128);

    private final Runnable startCounting;
    private SizeHistogram counted;

    /** The messages from {@link #openedAt} on, while earlier ones are still uncounted. */
    private @Nullable SizeHistogram recent;

    private long openedAt = UNOPENED;

    QueueSize(SizeHistogram cached, Runnable startCounting) {
        this.counted = cached;
        this.startCounting = startCounting;
    }

    /** Sets the offset from which messages will be added. Only the first call has an effect. */
    synchronized void open(long nextOffset) {
        if (openedAt == UNOPENED) {
            openedAt = nextOffset;
            // The cache can include messages that a crash has left to be applied again.
            counted.dropAfter(nextOffset);
            recent = counted.endOffset() < nextOffset ? new SizeHistogram() : null;
        }
    }

    /** Adds an applied message. */
    public synchronized void add(long offset, int bytes) {
        (recent == null ? counted : recent).add(offset, offset + 1, bytes);
    }

    /** See {@link QueueIndex#bytesFrom}. Also forgets the messages before the minimum offset. */
    public synchronized long bytesFrom(long offset, long minOffset) {
        counted.dropBefore(minOffset);
        long from = Math.max(offset, minOffset);
        if (recent == null) {
            return counted.bytesFrom(from);
        }
        startCounting.run();
        return counted.bytesFrom(from) + recent.bytesFrom(from);
    }

    /** See {@link QueueIndex#isMeasured}. */
    public synchronized boolean isMeasured() {
        if (recent != null) {
            startCounting.run();
        }
        return recent == null;
    }

    /**
     * Reads and counts the next few uncounted messages. Only one thread may call this method.
     *
     * @return the log position at which the count continues
     */
    long countSome(QueueIndex index) {
        long next = index.read(countedTo(), STEP, tags -> true, this::count).nextOffset();
        advance(next);
        return index.positionFrom(next);
    }

    private synchronized long countedTo() {
        return counted.endOffset();
    }

    private synchronized boolean count(long offset, ByteBuffer message) {
        if (offset < openedAt) {
            counted.add(offset, offset + 1, message.remaining());
        }
        return true;
    }

    private synchronized void advance(long offset) {
        counted.skipTo(Math.min(offset, openedAt));
        if (recent != null && offset >= openedAt) {
            counted.addAll(recent);
            recent = null;
        }
    }

    synchronized void reset() {
        counted = new SizeHistogram();
        recent = null;
        openedAt = 0;
    }

    synchronized void writeTo(DataOutputStream out) throws IOException {
        counted.writeTo(out);
    }
}
