package io.waystation.broker.group.site;

import java.util.concurrent.TimeUnit;

/**
 * Detects a master that has been unable to write for {@link #TIMEOUT_S} seconds. The group's
 * executor calls {@link #report} about once a second. Missing calls also count as a stall, so a
 * blocked executor is detected too. Any thread may read the result.
 */
final class WriteProgress {
    /** Timeout in seconds, chosen to exceed the time needed to replace a failed follower. */
    static final long TIMEOUT_S = 10;

    private static final String BLOCKED = "its thread is blocked";
    private static final String NO_COMMIT = "its writes do not commit";

    private volatile long writableNs;
    private volatile String cause = BLOCKED;
    private long lastPosition = -1;

    WriteProgress(long nowNs) {
        writableNs = nowNs;
    }

    /**
     * Records the result of one progress check.
     *
     * @param position the end of the applied log
     * @param isIdle whether no record is in flight
     * @param refusal why the strategy would refuse a write; empty if it would accept one
     */
    void report(long nowNs, long position, boolean isIdle, String refusal) {
        boolean isStuck = !isIdle && position == lastPosition;
        lastPosition = position;
        if (!refusal.isEmpty() || isStuck) {
            cause = refusal.isEmpty() ? NO_COMMIT : refusal;
        } else {
            writableNs = nowNs;
            cause = BLOCKED;
        }
    }

    /** Returns why the master cannot write, or an empty string if its writes are not stalled. */
    String stallReason(long nowNs) {
        return nowNs - writableNs < TimeUnit.SECONDS.toNanos(TIMEOUT_S)
                ? ""
                : "the master has been unable to write for at least " + TIMEOUT_S + " s: " + cause;
    }
}
