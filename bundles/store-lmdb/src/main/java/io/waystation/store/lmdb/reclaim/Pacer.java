package io.waystation.store.lmdb.reclaim;

import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits the share of time in which reclaiming uses the disk and a core, and ends it on request.
 * Only {@link #wake} and {@link #cancel} may be called by other threads.
 */
final class Pacer {
    /** Work takes a quarter of the time, so its rate adapts to the device and to the load. */
    private static final int PAUSE_FACTOR = 3;

    private static final long WORK_NS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

    /** A long step has mostly waited, for example for a snapshot. */
    private static final long PAUSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    private final Semaphore wakeUps = new Semaphore(0);
    private final BooleanSupplier isUrgent;
    private volatile boolean isCancelled;
    private long resumedNs = System.nanoTime();

    /** Creates a pacer that makes no pauses between steps while {@code isUrgent} returns true. */
    Pacer(BooleanSupplier isUrgent) {
        this.isUrgent = isUrgent;
    }

    /** Ends a step of work, with a {@link #pause} if one is due. */
    void pace() {
        long workedNs = System.nanoTime() - resumedNs;
        if (workedNs >= WORK_NS_MIN) {
            pause(isUrgent.getAsBoolean() ? 0 : Math.min(PAUSE_FACTOR * workedNs, PAUSE_NS_MAX));
        }
    }

    /**
     * Waits for the given time, or until {@link #wake} is called.
     *
     * @throws CancellationException if the work must end
     */
    void pause(long durationNs) {
        try {
            if (!isCancelled && wakeUps.tryAcquire(durationNs, TimeUnit.NANOSECONDS)) {
                wakeUps.drainPermits();
            }
            if (isCancelled) {
                throw new CancellationException();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
        resumedNs = System.nanoTime();
    }

    /** Ends the current pause, or else the next one. */
    void wake() {
        wakeUps.release();
    }

    void cancel() {
        isCancelled = true;
        wake();
    }
}
