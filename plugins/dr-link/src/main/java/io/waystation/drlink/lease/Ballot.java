package io.waystation.drlink.lease;

/**
 * An idempotent request to a voter.
 *
 * @param logId identifies the group's log
 * @param bytes a log size. For a grant, it is the size up to which the primary may write; otherwise
 *     it is the highest such limit that the mirror accepts, or {@link #ANY_LOSS}
 */
public record Ballot(Motion motion, long logId, int epoch, long bytes) {
    /** The limit that means that an operator has accepted any data loss. */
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
