package io.waystation.broker.group.retention;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.spi.store.MessageFinder;

import java.util.concurrent.TimeUnit;

/**
 * Translates the retention rules into log positions, for a given time and disk usage. Each method
 * returns the position before which a rule would delete messages, or {@link #NO_TRIM}.
 */
record RetentionLimits(
        GroupSetup.Retention rules, MessageFinder finder, DiskUsage disk, long wallMs) {
    static final long NO_TRIM = -1;

    /** The disk alarm is raised this many percentage points below the disk limit. */
    private static final int DISK_WARNING_POINTS = 5;

    /**
     * Upper limit for the disk alarm threshold, so that the alarm is raised before sends are
     * refused.
     */
    private static final int DISK_WARNING_PERCENT_MAX = 90;

    /**
     * Determines when the alarm about expiring messages is raised: once messages have reached nine
     * tenths of the age or size limit.
     */
    private static final int WARNING_DIVISOR = 10;

    /** Granularity of the age cutoff, which limits trims by age to one per minute. */
    private static final long AGE_STEP_MS = TimeUnit.MINUTES.toMillis(1);

    RetentionLimits with(GroupSetup.Retention other) {
        return new RetentionLimits(other, finder, disk, wallMs);
    }

    /** Returns the position before which the rules delete messages, whether read or not. */
    long readOrNot() {
        return Math.max(
                Math.max(byAge(), bySize()), rules.deletesUnreadForSpace() ? byDisk() : NO_TRIM);
    }

    long byAge() {
        return olderThan(rules.ageMsMax());
    }

    long bySize() {
        return beyond(rules.bytesMax());
    }

    /**
     * Returns the position to which the log must be trimmed to meet the disk limit. If no disk
     * limit is configured explicitly, the caller must not trim past the first unread message.
     */
    long byDisk() {
        long excess = disk.bytesOver(rules.diskPercent());
        if (excess <= 0 || rules.diskPercent() >= 100) {
            return NO_TRIM;
        }
        long position = finder.positionFreeing(excess);
        // If other files have filled the disk, deleting unread messages would not free enough
        // space, so keep them.
        return rules.deletesUnreadForSpace() && finder.bytesBefore(position) < excess
                ? NO_TRIM
                : position;
    }

    /** Returns the position before which the age or size limit will soon delete messages. */
    long expiryWarning() {
        return Math.max(
                olderThan(rules.ageMsMax() - rules.ageMsMax() / WARNING_DIVISOR),
                beyond(rules.bytesMax() - rules.bytesMax() / WARNING_DIVISOR));
    }

    /**
     * Returns the position to which the log must be trimmed to bring the disk below the alarm
     * threshold.
     */
    long diskWarning() {
        long excess =
                disk.bytesOver(
                        Math.min(
                                rules.diskPercent() - DISK_WARNING_POINTS,
                                DISK_WARNING_PERCENT_MAX));
        return excess <= 0 ? NO_TRIM : finder.positionFreeing(excess);
    }

    private long olderThan(long ageMs) {
        long cutoffMs = wallMs - ageMs;
        return ageMs == 0
                ? NO_TRIM
                : finder.positionAt(cutoffMs - Math.floorMod(cutoffMs, AGE_STEP_MS));
    }

    private long beyond(long bytes) {
        return bytes == 0 ? NO_TRIM : finder.positionKeeping(bytes);
    }
}
