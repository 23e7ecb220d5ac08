package io.waystation.drlink.lease;

/**
 * An idempotent request to a voter to grant or revoke a site lease.
 *
 * @param logId identifies the group's log
 * @param bytes a log size. In a grant, it is the size up to which the primary may write. In a probe
 *     or revocation, it is the highest write limit at which the mirror still accepts the possible
 *     data loss, or {@link #ANY_LOSS}
 */
public record Ballot(Motion motion, long logId, int epoch, long bytes) {
    /**
     * The value of {@link #bytes} for a failover in which an operator has accepted any data loss.
     */
    public static final long ANY_LOSS = Long.MAX_VALUE;

    /** The type of a request. */
    public enum Motion {
        /** Grants or renews the lease. */
        GRANT,
        /** Requests the response that {@link #REVOKE} would get, without changing any state. */
        PROBE,
        /** Revokes the epoch, so that the voter never grants a lease for it again. */
        REVOKE
    }
}
