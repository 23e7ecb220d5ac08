package io.waystation.store.lmdb;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.Segments;

import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs the operations on entire segments (sealing, replacing, deleting and copying) one at a time
 * and off the write path. Thread-safe.
 */
final class SegmentMaintenance {
    private static final Logger log = LoggerFactory.getLogger(SegmentMaintenance.class);
    private static final long RETRY_MS = 10_000;

    /** Longer than the interval of the retention checks, which read the oldest segment. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(15);

    private final Path directory;
    private final Segments segments;
    private final ScheduledExecutorService executor;
    private final Object lock = new Object();

    /** Guarded by the lock. */
    private boolean isRetryScheduled;

    private long lastUnmapNs = System.nanoTime();

    SegmentMaintenance(Path directory, Segments segments, ScheduledExecutorService executor) {
        this.directory = directory;
        this.segments = segments;
        this.executor = executor;
    }

    Path directory() {
        return directory;
    }

    /** Runs an action while no segment is being sealed or deleted. */
    void runExclusively(Runnable action) {
        synchronized (lock) {
            action.run();
        }
    }

    /**
     * Runs the replacement of segments and, if it returns true, deletes them. A snapshot sees all
     * of this or none.
     */
    boolean replace(List<Segment> replaced, BooleanSupplier replacement) {
        synchronized (lock) {
            boolean isReplaced = replacement.getAsBoolean();
            if (isReplaced) {
                replaced.forEach(segment -> runLogged(() -> segments.deleteSlowly(segment)));
            }
            return isReplaced;
        }
    }

    /** Schedules the deletion of a dropped segment, after any running operation. */
    void delete(Segment segment) {
        submit(
                () -> {
                    synchronized (lock) {
                        segments.deleteSlowly(segment);
                    }
                },
                0);
    }

    /** Schedules the sealing of all segments that are no longer written. */
    void sealLater() {
        if (!segments.unsealed().isEmpty()) {
            submit(this::sealAll, 0);
        }
    }

    /** Seals all segments that are no longer written, on the caller's thread. */
    void sealAll() {
        synchronized (lock) {
            for (Segment segment : segments.unsealed()) {
                try {
                    segments.seal(segment);
                } catch (StoreDamagedException damaged) {
                    log.error(
                            "{} is isolated and stays unsealed: {}", segment, damaged.getMessage());
                } catch (LmdbException | WaystationException failed) {
                    log.warn("{} could not be sealed; will retry", segment, failed);
                    if (!isRetryScheduled) {
                        isRetryScheduled = true;
                        submit(this::retrySealing, RETRY_MS);
                    }
                    return;
                }
            }
        }
    }

    private void retrySealing() {
        synchronized (lock) {
            isRetryScheduled = false;
            sealAll();
        }
    }

    /**
     * Schedules the closing of the sealed segments that nobody reads. Otherwise a scrub or a
     * backlog would leave a descriptor, a mapping and page tables for the whole store. Only the
     * flusher calls this method.
     */
    void unmapIdleLater(long nowNs) {
        if (nowNs - lastUnmapNs >= IDLE_NS) {
            lastUnmapNs = nowNs;
            Stream.of(segments.all())
                    .filter(Segment::isMappedOnDemand)
                    .forEach(segment -> submit(segment::unmapIfIdle, 0));
        }
    }

    /** Returns a future that is done once the operations that are due now have run. */
    Future<?> dueOperations() {
        try {
            return executor.submit(() -> {});
        } catch (RejectedExecutionException closing) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private void submit(Runnable task, long delayMs) {
        try {
            Future<?> _ = executor.schedule(() -> runLogged(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            log.debug("{}: postponed to the next start", directory);
        }
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failed) {
            log.error("Segment maintenance failed", failed);
        }
    }
}
