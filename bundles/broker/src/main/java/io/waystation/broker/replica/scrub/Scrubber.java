package io.waystation.broker.replica.scrub;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Verifies the checksums of a node's stores periodically, one store at a time and at a limited
 * rate, in the background. Thread-safe.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    /**
     * The name of an empty file in the store's directory. Its modification time is updated after
     * each scrub that finds no damage.
     */
    private static final String MARKER = "scrubbed";

    /**
     * The scrub interval of a damaged replica. It is shorter, because retention may have deleted
     * the damaged file meanwhile.
     */
    private static final long DAMAGED_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);

    private static final int TASKS_MAX = 16;

    private final Options options;
    private final Supplier<List<ScrubTarget>> replicas;
    private final NodeClock clock;
    private final SerialExecutor executor;

    /**
     * The time at which each group's last scrub ended, regardless of its result. Confined to the
     * executor.
     */
    private final Map<GroupName, Long> endedMs = new HashMap<>();

    /**
     * The scrub schedule and rate limit.
     *
     * @param intervalMs the time between two passes over one replica; 0 disables the scrub
     * @param idleMs the pause after startup and after each pass
     */
    public record Options(long intervalMs, long bytesPerSecond, long idleMs) {}

    /** Creates the scrubber and schedules its periodic runs. */
    public Scrubber(
            Options options, Supplier<List<ScrubTarget>> replicas, NodeEnvironment environment) {
        this.options = options;
        this.replicas = replicas;
        this.clock = environment.clock();
        this.executor = environment.backgroundExecutor("scrub", TASKS_MAX);
        if (options.intervalMs > 0) {
            idle();
        }
    }

    private void idle() {
        executor.schedule(TimeUnit.MILLISECONDS.toNanos(options.idleMs), this::startNext);
    }

    private void startNext() {
        replicas.get().stream()
                .filter(this::isDue)
                .min(Comparator.comparingLong(this::lastPassMs))
                .ifPresentOrElse(replica -> step(replica, replica.store().scrub(), 0), this::idle);
    }

    private boolean isDue(ScrubTarget replica) {
        long sinceMs = Math.abs(clock.wallMs() - lastPassMs(replica));
        return sinceMs >= options.intervalMs
                || (replica.store().damage().isPresent()
                        && (sinceMs >= DAMAGED_INTERVAL_MS
                                || !endedMs.containsKey(replica.group())));
    }

    private long lastPassMs(ScrubTarget replica) {
        return endedMs.getOrDefault(
                replica.group(), replica.directory().resolve(MARKER).toFile().lastModified());
    }

    private void step(ScrubTarget replica, StoreScrub pass, long verifiedBytes) {
        try {
            long bytes = pass.step();
            if (bytes != StoreScrub.DONE) {
                executor.schedule(
                        TimeUnit.SECONDS.toNanos(bytes) / options.bytesPerSecond,
                        () -> step(replica, pass, verifiedBytes + bytes));
                return;
            }
            endedMs.put(replica.group(), clock.wallMs());
            LOG.info(
                    "Group {}: the scrub verified {} bytes and found no damage",
                    replica.group(),
                    verifiedBytes);

            DurableFiles.replace(replica.directory().resolve(MARKER), "");
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                endedMs.put(replica.group(), clock.wallMs());
                LOG.error("Group {}: the scrub failed: {}", replica.group(), e.getMessage());
            }
        } catch (IOException | RuntimeException e) {
            endedMs.put(replica.group(), clock.wallMs());
            LOG.warn(
                    "Group {}: the scrub failed and is repeated after its interval",
                    replica.group(),
                    e);
        }
        idle();
    }

    @Override
    public void close() {
        executor.close();
    }
}
