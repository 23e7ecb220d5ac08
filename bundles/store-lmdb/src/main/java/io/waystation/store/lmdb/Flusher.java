package io.waystation.store.lmdb;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.Failures;
import io.waystation.store.lmdb.segment.FrameSource;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Takes generations to LMDB in the background: to the segment first, then to the state, so that the
 * state is never ahead; then memory and journal are freed. What cannot be written is tried again
 * until it can.
 */
final class Flusher implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Flusher.class);
    private static final long RETRY_MS = 1000;

    private final Sources sources;
    private final Indexer indexer;
    private final StateEnvironment state;
    private final FrameSource frames;
    private final Pacer pacer;
    private final Upkeep upkeep;
    private final long intervalMs;

    /** Held while something is written: others stop the flusher by it. */
    private final ReentrantLock writing = new ReentrantLock();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wake = lock.newCondition();
    private boolean isGenerationReady;
    private boolean isStopped;
    private volatile boolean isDiskFull;

    /** An environment could not be reopened, so not even closing may write. Guarded by writing. */
    private boolean isUnusable;

    private volatile @Nullable WaystationException broken;

    Flusher(
            Sources sources,
            Indexer indexer,
            StateEnvironment state,
            FrameSource frames,
            Pacer pacer,
            Upkeep upkeep,
            long intervalMs) {
        this.sources = sources;
        this.indexer = indexer;
        this.state = state;
        this.frames = frames;
        this.pacer = pacer;
        this.upkeep = upkeep;
        this.intervalMs = intervalMs;
    }

    /** A generation is ready. */
    void wake() {
        lock.lock();
        try {
            isGenerationReady = true;
            wake.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Makes {@link #run} return. What is in memory stays there: see {@link #flushAll}. */
    void stop() {
        lock.lock();
        try {
            isStopped = true;
            wake.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void run() {
        boolean isBehind = false;
        while (awaitWork(isBehind ? RETRY_MS : intervalMs, isBehind)) {
            isBehind = !flushOldest(true);
            while (!isBehind && indexer.generations().length > 1) {
                isBehind = !flushOldest(false);
            }
        }
    }

    /** Waits for a full generation, but not longer than so; false when it is to end. */
    private boolean awaitWork(long timeoutMs, boolean isBehind) {
        lock.lock();
        try {
            long left = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            while (left > 0 && !isStopped && (isBehind || !isGenerationReady)) {
                left = wake.awaitNanos(left);
            }
            isGenerationReady = false;
            return !isStopped && broken == null;
        } catch (InterruptedException notUsed) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes everything that was applied so far to LMDB.
     *
     * @return whether that succeeded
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
        writing.lock();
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
            if (Failures.isDamage(failed)) {
                giveUp(
                        sources.health()
                                .damaged(
                                        "LMDB found damage while writing the "
                                                + this
                                                + ": "
                                                + failed.getMessage()));
            } else if (Failures.canBeTriedAgain(failed)) {
                noteFailure(failed);
            } else {
                giveUp(failed);
            }
            return false;
        } finally {
            writing.unlock();
        }
    }

    private void giveUp(RuntimeException failed) {
        log.error("{} stopped after a fatal error", this, failed);
        broken =
                new WaystationException(
                        Category.FATAL, "The store can no longer be written", failed);
    }

    private void noteFailure(RuntimeException failed) {
        boolean isFull = Failures.isDiskFull(failed, upkeep.folder());
        if (isFull && !isDiskFull) {
            log.warn("{}: no space left; appends continue while the journal has room", this);
        } else if (!isFull) {
            log.error("{}: write failed; will retry", this, failed);
        }
        isDiskFull = isFull;
        if (Failures.mustReopen(failed)) {
            try {
                sources.segments().reopen();
                state.reopen();
            } catch (RuntimeException stillFailing) {
                isUnusable = true;
                giveUp(stillFailing);
            }
        }
    }

    private void flush(Generation generation) {
        long start = System.nanoTime();
        sources.segments().write(generation.part(), frames);
        StoredEnd end = sources.segments().end();
        Segment[] segments = sources.segments().all();
        // As of the generation: a frame that orders more may still be lost under flush async.
        long trimmed = generation.trimmedPosition();
        state.write(
                new StateMeta(
                        new StoredEnd(generation.lastIndex(), generation.endPosition(), end.term()),
                        trimmed,
                        false),
                generation.state(),
                generation.runs(),
                segments[segments.length - 1].row());
        indexer.forgetOldest();
        sources.tail().freeThrough(end.index());
        sources.journal().recycle(generation.lastIndex() + 1);
        pacer.drained(generation.bytes(), System.nanoTime() - start);
        sources.segments().dropBefore(trimmed, upkeep::delete);
        upkeep.sealLater();
    }

    /** Keeps the flusher from writing until it is unlocked. */
    ReentrantLock writing() {
        return writing;
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    /**
     * @throws WaystationException ({@code FATAL}) when the flusher has given up
     */
    void checkUsable() {
        WaystationException cause = broken;
        if (cause != null) {
            throw new WaystationException(Category.FATAL, cause.getMessage() + "", cause);
        }
    }

    @Override
    public String toString() {
        return "store in " + upkeep.folder();
    }
}
