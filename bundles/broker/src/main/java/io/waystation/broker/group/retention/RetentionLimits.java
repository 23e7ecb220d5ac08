package io.waystation.broker.group.retention;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.store.MessageFinder;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Translates the retention rules into log positions, for a given time and disk usage. Each method
 * returns the position before which a rule would delete messages, or {@link #NO_TRIM}.
 *
 * @param positionAt returns the position before which all messages are older than a time
 * @param pinnedBytes supplies the space at the start of the log that no deletion can free
 */
record RetentionLimits(
        GroupSetup.Retention rules,
        MessageFinder finder,
        LongUnaryOperator positionAt,
        DiskUsage disk,
        LongSupplier pinnedBytes,
        long wallMs,
        Mode mode) {
    static final long NO_TRIM = -1;

    /** How the age and size limits are applied. */
    enum Mode {
        EXACT,
        /** The clock is not trusted, so nothing is too old. */
        PAUSED,
        /** The limits are a little lower, which shows what they will soon delete. */
        WARNING
    }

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
        return new RetentionLimits(other, finder, positionAt, disk, pinnedBytes, wallMs, mode);
    }

    RetentionLimits in(Mode other) {
        return new RetentionLimits(rules, finder, positionAt, disk, pinnedBytes, wallMs, other);
    }

    /** Returns the position before which the rules delete messages, whether read or not. */
    long readOrNot() {
        return Math.max(
                Math.max(byAge(), bySize()), rules.deletesUnreadForSpace() ? byDisk() : NO_TRIM);
    }

    long byAge() {
        return olderThan(rules.ageMsMax());
    }

    /** Returns the position before which the default age deletes consumed messages. */
    long byDefaultAge() {
        return olderThan(rules.defaultAgeMs());
    }

    /** Returns the furthest position that any of the group's age and size limits reaches. */
    long expired() {
        return Math.max(Math.max(byAge(), byDefaultAge()), bySize());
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
        long position = positionFreeing(excess);
        // If other files have filled the disk, deleting unread messages would not free enough
        // space, so keep them.
        return rules.deletesUnreadForSpace() && bytesFreedAt(position) < excess
                ? NO_TRIM
                : position;
    }

    /**
     * Returns the position to which the log must be trimmed to bring the disk below the alarm
     * threshold.
     */
    long diskWarning() {
        long excess = bytesOverWarning();
        return excess <= 0 ? NO_TRIM : positionFreeing(excess);
    }

    long bytesOverWarning() {
        return disk.bytesOver(
                Math.min(rules.diskPercent() - DISK_WARNING_POINTS, DISK_WARNING_PERCENT_MAX));
    }

    /** Returns whether the disk or the size limit has reached its warning level. */
    boolean isShortOfSpace() {
        return bytesOverWarning() > 0 || finder.bytesBefore(in(Mode.WARNING).bySize()) > 0;
    }

    /** Returns the most disk space that deleting all messages before a position frees. */
    long bytesFreedAt(long position) {
        return Math.max(0, finder.bytesBefore(position) - pinnedBytes.getAsLong());
    }

    /** Returns an age or size limit as the mode applies it. */
    long scaled(long limit) {
        return mode == Mode.WARNING ? limit - limit / WARNING_DIVISOR : limit;
    }

    long olderThan(long ageMs) {
        long cutoffMs = wallMs - scaled(ageMs);
        return ageMs == 0 || mode == Mode.PAUSED
                ? NO_TRIM
                : positionAt.applyAsLong(cutoffMs - Math.floorMod(cutoffMs, AGE_STEP_MS));
    }

    private long beyond(long bytes) {
        return bytes == 0 ? NO_TRIM : finder.positionKeeping(scaled(bytes));
    }

    private long positionFreeing(long bytes) {
        return finder.positionFreeing(pinnedBytes.getAsLong() + bytes);
    }
}
