package io.waystation.drlink.sync;

import io.waystation.drlink.stream.Confirmation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Measures how long the mirror takes to confirm the end of the primary's log. It notes that end,
 * waits for a later confirmation that covers it, and starts again. A silent mirror therefore falls
 * behind even if nothing is written. Not thread-safe.
 */
final class MirrorDelay {
    /**
     * A longer gap between two updates is a pause of this node, which the mirror has not caused.
     */
    private static final long GAP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private long updatedNs;
    private long awaitedPosition;
    private long awaitedSinceNs;
    private long lastDelayNs = Long.MAX_VALUE;

    MirrorDelay(long nowNs, long committed) {
        updatedNs = nowNs;
        awaitedPosition = committed;
        awaitedSinceNs = nowNs;
    }

    void update(long nowNs, long committed, @Nullable Confirmation latest) {
        awaitedSinceNs += Math.max(0, nowNs - updatedNs - GAP_NS_MAX);
        updatedNs = nowNs;
        if (latest != null
                && latest.point().position() >= awaitedPosition
                && latest.receivedNs() - awaitedSinceNs > 0) {
            lastDelayNs = latest.receivedNs() - awaitedSinceNs;
            awaitedPosition = committed;
            awaitedSinceNs = nowNs;
        }
    }

    /** Returns for how long the current measurement has been waiting for the mirror. */
    long waitedNs(long nowNs) {
        return nowNs - awaitedSinceNs;
    }

    /** Returns whether both the last measurement and the current one are within a limit. */
    boolean isWithin(long nowNs, long limitNs) {
        return lastDelayNs <= limitNs && waitedNs(nowNs) <= limitNs;
    }
}
