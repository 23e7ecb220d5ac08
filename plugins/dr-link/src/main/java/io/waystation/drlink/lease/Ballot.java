package io.waystation.drlink.lease;

/**
 * A request to a voter; idempotent.
 *
 * @param logId identifies the group's log
 * @param bytes a size of the log: for a grant, how far the primary may write; otherwise the highest
 *     such limit that the mirror accepts, or {@link #ANY_LOSS}
 */
public record Ballot(Motion motion, long logId, int epoch, long bytes) {
    /** An operator has accepted whatever the failover loses. */
    public static final long ANY_LOSS = Long.MAX_VALUE;

    /** What the voter is asked to do. */
    public enum Motion {
        /** Grant or renew the lease. */
        GRANT,
        /** Respond as to {@link #REVOKE}, but change nothing. */
        PROBE,
        /** Never grant a lease for this epoch again. */
        REVOKE
    }
}
