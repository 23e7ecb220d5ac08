package io.waystation.store.lmdb;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.LmdbErrors;
import io.waystation.store.lmdb.reclaim.Reclaimer;
import io.waystation.store.lmdb.segment.FrameSource;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes each {@link Generation} (a batch of applied log frames) to LMDB on a background thread,
 * and then frees its memory and journal files. The log segment is written before the key-value
 * state, so that the state is never ahead of the segments. A transient write failure is retried
 * until the write succeeds.
 */
final class Flusher implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Flusher.class);
    private static final long RETRY_MS = 1000;

    private final LogSources sources;
    private final Indexer indexer;
    private final StateEnvironment state;
    private final FrameSource frames;
    private final WriteThrottle throttle;
    private final SegmentMaintenance maintenance;
    private final Reclaimer reclaimer;
    private final long intervalMs;

    /** Held during each flush. Other threads acquire it to pause the flusher. */
    private final ReentrantLock flushLock = new ReentrantLock();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition workAvailable = lock.newCondition();
    private boolean isGenerationReady;
    private boolean isStopped;
    private volatile boolean isDiskFull;

    /**
     * Whether the state lists the segments that recovery has adopted. Guarded by {@code flushLock}.
     */
    private boolean isListComplete;

    /**
     * Whether reopening an LMDB environment has failed. If so, all further writes are prevented,
     * including the flush on close. Guarded by {@code flushLock}.
     */
    private boolean isUnusable;

    private volatile @Nullable WaystationException fatalError;

    Flusher(
            LogSources sources,
            Indexer indexer,
            StateEnvironment state,
            FrameSource frames,
            WriteThrottle throttle,
            SegmentMaintenance maintenance,
            Reclaimer reclaimer,
            long intervalMs) {
        this.sources = sources;
        this.indexer = indexer;
        this.state = state;
        this.frames = frames;
        this.throttle = throttle;
        this.maintenance = maintenance;
        this.reclaimer = reclaimer;
        this.intervalMs = intervalMs;
    }

    /** Signals that a generation is ready to be flushed. */
    void wake() {
        lock.lock();
        try {
            isGenerationReady = true;
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes {@link #run} return without flushing the remaining generations; use {@link #flushAll}
     * for those.
     */
    void stop() {
        lock.lock();
        try {
            isStopped = true;
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void run() {
        boolean hasFailed = false;
        long startNs = System.nanoTime();
        while (awaitWork(hasFailed ? RETRY_MS : intervalMs, hasFailed, startNs)) {
            startNs = System.nanoTime();
            maintenance.unmapIdleLater(startNs);
            hasFailed = !flushOldest(true);
            while (!hasFailed && indexer.generations().length > 1) {
                hasFailed = !flushOldest(false);
            }
        }
    }

    /**
     * Waits until a generation is ready to flush, or until the timeout expires. After a failed
     * flush, always waits for the timeout.
     *
     * @param previousStartNs the {@link System#nanoTime} at which the previous flush started
     * @return false if the flusher must stop
     */
    private boolean awaitWork(long timeoutMs, boolean hasFailed, long previousStartNs) {
        lock.lock();
        try {
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            while (!isStopped) {
                long nowNs = System.nanoTime();
                long waitNs = deadlineNs - nowNs;
                if (isGenerationReady && !hasFailed) {
                    boolean isFull = indexer.generations().length > 1;
                    waitNs = Math.min(waitNs, FlushPolicy.delayNs(isFull, nowNs - previousStartNs));
                }
                if (waitNs <= 0) {
                    break;
                }
                long _ = workAvailable.awaitNanos(waitNs);
            }
            isGenerationReady = false;
            return !isStopped && fatalError == null;
        } catch (InterruptedException notUsed) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes all frames applied so far to LMDB.
     *
     * @return true if the flush succeeded
     */
    boolean flushAll() {
        long target = sources.progress().appliedIndex();
        while (state.meta().end().index() < target) {
            if (!flushOldest(true)) {
                return false;
            }
        }
        return true;
    }

    private boolean flushOldest(boolean evenIfNotFull) {
        if (state.meta().end().index() < sources.progress().appliedIndex()) {
            // Only a master refuses messages for lack of space. Other replicas are slowed down
            // here.
            reclaimer.awaitRoom();
        }
        flushLock.lock();
        try {
            if (isUnusable) {
                return false;
            }
            Generation generation = indexer.oldest(evenIfNotFull);
            if (generation != null) {
                flush(generation);
                if (isDiskFull) {
                    log.info("{}: disk space is available again", this);
                }
                isDiskFull = false;
            }
            return true;
        } catch (RuntimeException failed) {
            if (LmdbErrors.isDamage(failed)) {
                failFatally(
                        sources.health()
                                .damaged(
                                        "LMDB found damage while writing the "
                                                + this
                                                + ": "
                                                + failed.getMessage()));
            } else if (LmdbErrors.isRetriable(failed)) {
                handleRetriableFailure(failed);
            } else {
                failFatally(failed);
            }
            return false;
        } finally {
            flushLock.unlock();
        }
    }

    private void failFatally(RuntimeException failed) {
        log.error("{} stopped after a fatal error", this, failed);
        fatalError =
                new WaystationException(
                        Category.FATAL, "The store can no longer be written", failed);
    }

    private void handleRetriableFailure(RuntimeException failed) {
        boolean isFull = LmdbErrors.isDiskFull(failed, maintenance.directory());
        if (isFull && !isDiskFull) {
            log.warn("{}: no space left; appends continue while the journal has room", this);
        } else if (!isFull) {
            log.error("{}: write failed; will retry", this, failed);
        }
        isDiskFull = isFull;
        if (LmdbErrors.mustReopen(failed)) {
            try {
                sources.segments().reopen();
                state.reopen();
            } catch (RuntimeException stillFailing) {
                isUnusable = true;
                failFatally(stillFailing);
            }
        }
    }

    private void flush(Generation generation) {
        long start = System.nanoTime();
        listAdoptedSegments();
        sources.segments().write(generation.part(), frames);
        StoredEnd end = sources.segments().end();
        Segment[] segments = sources.segments().all();
        // Persist this generation's trim position rather than the current one. The current one may
        // come from a later frame, which a power failure can still lose in async mode.
        long trimmed = generation.trimmedPosition();
        state.write(
                new StateMeta(
                        new StoredEnd(generation.lastIndex(), generation.endPosition(), end.term()),
                        trimmed,
                        generation.reclaimPosition(),
                        false),
                generation.state(),
                generation.runs(),
                segments[segments.length - 1].row());
        indexer.removeOldest();
        sources.tail().freeThrough(end.index());
        sources.journal().recycle(generation.lastIndex() + 1);
        throttle.recordFlush(generation.bytes(), System.nanoTime() - start);
        sources.segments().dropBefore(trimmed, maintenance::delete);
        maintenance.sealLater();
    }

    /**
     * A flush lists only the last segment, and the next start would delete an unlisted one before
     * it.
     */
    private void listAdoptedSegments() {
        if (!isListComplete && state.segments().size() < sources.segments().all().length) {
            list(sources.segments().rows());
        }
        isListComplete = true;
    }

    private void list(List<SegmentRow> rows) {
        state.replaceSegments(rows, state.meta());
    }

    /** Runs the replacement of rewritten segments between two flushes. */
    boolean replace(List<Segment> replaced, SegmentRow row) {
        flushLock.lock();
        try {
            checkUsable();
            return sources.segments().replace(replaced, row, this::list);
        } finally {
            flushLock.unlock();
        }
    }

    /** Returns the flush lock. The flusher cannot write while another thread holds it. */
    ReentrantLock flushLock() {
        return flushLock;
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    /**
     * Checks that the flusher is still working.
     *
     * @throws WaystationException ({@code FATAL}) if the flusher has stopped after a fatal error
     */
    void checkUsable() {
        WaystationException cause = fatalError;
        if (cause != null) {
            throw new WaystationException(Category.FATAL, cause.getMessage() + "", cause);
        }
    }

    @Override
    public String toString() {
        return "store in " + maintenance.directory();
    }
}
