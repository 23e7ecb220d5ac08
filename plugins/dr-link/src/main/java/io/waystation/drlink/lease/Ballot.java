package io.waystation.drlink.lease;

/**
 * An idempotent request to a voter to grant or revoke a site lease.
 *
 * @param logId identifies the broker group's log
 * @param bytes a log size in bytes. In a grant, it is the write limit: the size up to which the
 *     primary may write. In a probe or revocation, it bounds the data loss: the voter refuses if it
 *     has granted a higher write limit. {@link #ANY_LOSS} disables that check.
 */
public record Ballot(Motion motion, long logId, int epoch, long bytes) {
    /**
     * The value of {@link #bytes} for a failover in which an operator has accepted any data loss.
     */
    public static final long ANY_LOSS = Long.MAX_VALUE;

    /** The action that a ballot requests from the voter. */
    public enum Motion {
        /** Grants or renews the lease. */
        GRANT,
        /** Requests the response that {@link #REVOKE} would get, without changing any state. */
        PROBE,
        /** Revokes the epoch, so that the voter never grants a lease for it again. */
        REVOKE
    }
}
