package io.waystation.store.lmdb;

import io.waystation.spi.WaystationException;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.Segments;

import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * What is done to whole segments, one thing at a time and beside the flow of messages: sealing,
 * deleting, copying.
 */
final class Upkeep {
    private static final Logger log = LoggerFactory.getLogger(Upkeep.class);
    private static final long RETRY_MS = 10_000;

    private final Path folder;
    private final Segments segments;
    private final ScheduledExecutorService executor;
    private final Object oneAtATime = new Object();

    Upkeep(Path folder, Segments segments, ScheduledExecutorService executor) {
        this.folder = folder;
        this.segments = segments;
        this.executor = executor;
    }

    Path folder() {
        return folder;
    }

    /** Holds sealing and deleting off while an action runs. */
    void alone(Runnable action) {
        synchronized (oneAtATime) {
            action.run();
        }
    }

    /** Deletes a segment that was taken out, after what runs now. */
    void delete(Segment segment) {
        submit(
                () -> {
                    synchronized (oneAtATime) {
                        segments.deleteSlowly(segment);
                    }
                },
                0);
    }

    /** Seals what can be sealed, soon. */
    void sealLater() {
        if (!segments.unsealed().isEmpty()) {
            submit(this::sealAll, 0);
        }
    }

    private void sealAll() {
        synchronized (oneAtATime) {
            for (Segment segment : segments.unsealed()) {
                try {
                    segments.seal(segment);
                } catch (StoreDamagedException damaged) {
                    log.error(
                            "{} is isolated and stays unsealed: {}", segment, damaged.getMessage());
                } catch (LmdbException | WaystationException failed) {
                    log.warn("{} could not be sealed; will retry: {}", segment, failed);
                    submit(this::sealAll, RETRY_MS);
                    return;
                }
            }
        }
    }

    private void submit(Runnable task, long delayMs) {
        try {
            Future<?> unused =
                    executor.schedule(() -> runLogged(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            log.debug("{}: postponed to the next start", folder);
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
