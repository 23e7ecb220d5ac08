package io.waystation.drlink.protocol;

/**
 * The type of a request, which is its first field. {@link RemoteNode} defines the other fields and
 * the responses.
 */
public enum Operation {
    REPORT,
    VOTE,
    FETCH,
    /** Starts a {@link RecordStream}. */
    STREAM,
    DIGEST,
    CREATE_SNAPSHOT,
    STAGED_SNAPSHOT,
    READ_FILE,
    /** Queries a {@link RemoteSnapshotLog}. */
    SNAPSHOT_LOG,
    SWITCHOVER,
    FAILOVER,
    RESEED,
    SETTINGS,
    /** Carries a management message. */
    MANAGE,
    /** Requests a replica's log lineage (its history of epochs). */
    LINEAGE,
    /** Assigns a log id to a group on the witness. */
    ASSIGN_LOG
}
