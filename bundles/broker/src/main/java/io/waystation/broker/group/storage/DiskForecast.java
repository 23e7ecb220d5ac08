package io.waystation.broker.group.storage;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.status.StorageStatus;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Extrapolates the net growth of a disk's use, or of a part of it, over the last 15 minutes. Not
 * thread-safe.
 */
final class DiskForecast {
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long OBSERVED_NS_MIN = TimeUnit.MINUTES.toNanos(1);
    private static final long WINDOW_NS = TimeUnit.MINUTES.toNanos(15);

    private record Sample(long timeNs, long usedBytes) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    void observe(long nowNs, DiskUsage usage) {
        if (usage.equals(DiskUsage.UNLIMITED)) {
            samples.clear();
        } else {
            observe(nowNs, usage.total() - usage.usable());
        }
    }

    void observe(long nowNs, long usedBytes) {
        if (samples.isEmpty() || nowNs - samples.getLast().timeNs >= STEP_NS) {
            samples.removeIf(sample -> nowNs - sample.timeNs > WINDOW_NS);
            samples.add(new Sample(nowNs, usedBytes));
        }
    }

    /** See {@link StorageStatus#secondsUntilFull}. */
    long secondsUntilFull(long freeBytes) {
        if (freeBytes <= 0) {
            return 0;
        }
        long observedNs =
                samples.isEmpty() ? 0 : samples.getLast().timeNs - samples.getFirst().timeNs;
        if (observedNs < OBSERVED_NS_MIN) {
            return StorageStatus.UNKNOWN;
        }
        long growth = samples.getLast().usedBytes - samples.getFirst().usedBytes;
        return growth <= 0
                ? StorageStatus.NEVER
                : (long) Math.ceil(observedNs / 1e9 * freeBytes / growth);
    }
}
