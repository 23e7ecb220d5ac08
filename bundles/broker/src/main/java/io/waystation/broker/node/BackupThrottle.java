package io.waystation.broker.node;

import io.waystation.internal.store.BackupProgress;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Throttles a backup while its group is receiving writes. It pauses between the backup's steps, so
 * that the backup uses the disk for only a given share of the time. An idle group is copied at full
 * speed. Confined to the backup's thread.
 */
final class BackupThrottle implements BackupProgress {
    /**
     * The maximum pause between two backup steps. It is short, so that a pause does not delay the
     * node's shutdown.
     */
    private static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final BackupProgress next;
    private final int dutyPercent;
    private final LongSupplier logPosition;
    private final LongSupplier clockNs;
    private final LongConsumer pauseNs;
    private long stepPosition;
    private long stepStartNs;

    BackupThrottle(
            BackupProgress next,
            int dutyPercent,
            LongSupplier logPosition,
            LongSupplier clockNs,
            LongConsumer pauseNs) {
        this.next = next;
        this.dutyPercent = dutyPercent;
        this.logPosition = logPosition;
        this.clockNs = clockNs;
        this.pauseNs = pauseNs;
        startStep();
    }

    @Override
    public void copied(long bytes, long bytesTotal) {
        next.copied(bytes, bytesTotal);
        if (logPosition.getAsLong() != stepPosition) {
            long workedNs = clockNs.getAsLong() - stepStartNs;
            pauseNs.accept(Math.min(PAUSE_NS_MAX, workedNs * (100 - dutyPercent) / dutyPercent));
        }
        startStep();
    }

    private void startStep() {
        stepPosition = logPosition.getAsLong();
        stepStartNs = clockNs.getAsLong();
    }
}
