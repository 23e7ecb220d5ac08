package io.waystation.broker.group;

import io.waystation.spi.store.MessageFinder;

import java.util.concurrent.TimeUnit;

/**
 * Translates the retention rules into log positions, for one moment. Each method returns the
 * position before which a rule would delete, or {@link #NOTHING}.
 */
record RetentionLimits(
        GroupSetup.Retention rules, MessageFinder finder, DiskUsage disk, long wallMs) {
    static final long NOTHING = -1;

    /** The alarm precedes the disk limit by this many percentage points. */
    private static final int DISK_WARNING_POINTS = 5;

    /** The alarm must also precede the refusal of sends. */
    private static final int DISK_WARNING_PERCENT_MAX = 90;

    /** The alarm is raised within the last tenth of the age and size limits. */
    private static final int WARNING_DIVISOR = 10;

    /** Ages are rounded up to this, so that at most one trim for age is written a minute. */
    private static final long AGE_STEP_MS = TimeUnit.MINUTES.toMillis(1);

    long byAge() {
        return olderThan(rules.ageMsMax());
    }

    long bySize() {
        return beyond(rules.bytesMax());
    }

    /** Without an explicit limit the caller must stop at the first unread message. */
    long byDisk() {
        long excess = disk.bytesOver(rules.diskPercent());
        if (excess <= 0 || rules.diskPercent() >= 100) {
            return NOTHING;
        }
        long position = finder.positionFreeing(excess);
        // Unread messages are not sacrificed in vain when other files have filled the disk.
        return rules.deletesUnreadForSpace() && finder.bytesBefore(position) < excess
                ? NOTHING
                : position;
    }

    /** Covers what the age or size limit will delete soon. */
    long expiryWarning() {
        return Math.max(
                olderThan(rules.ageMsMax() - rules.ageMsMax() / WARNING_DIVISOR),
                beyond(rules.bytesMax() - rules.bytesMax() / WARNING_DIVISOR));
    }

    /** Covers what must be deleted to bring the disk below the alarm threshold. */
    long diskWarning() {
        long excess =
                disk.bytesOver(
                        Math.min(
                                rules.diskPercent() - DISK_WARNING_POINTS,
                                DISK_WARNING_PERCENT_MAX));
        return excess <= 0 ? NOTHING : finder.positionFreeing(excess);
    }

    private long olderThan(long ageMs) {
        long cutoffMs = wallMs - ageMs;
        return ageMs == 0
                ? NOTHING
                : finder.positionAt(cutoffMs - Math.floorMod(cutoffMs, AGE_STEP_MS));
    }

    private long beyond(long bytes) {
        return bytes == 0 ? NOTHING : finder.positionKeeping(bytes);
    }
}
