package io.waystation.drlink.protocol;

/**
 * The type of a request, which is its first field. {@link RemoteNode} defines the other fields and
 * the responses.
 */
public enum Operation {
    REPORT,
    VOTE,
    FETCH,
    /** Starts a {@link RecordStream}. It is sent only to a site at feature level 3. */
    STREAM,
    DIGEST,
    CREATE_SNAPSHOT,
    STAGED_SNAPSHOT,
    READ_FILE,
    /** Queries a {@link RemoteSnapshotLog}. It is sent only to a site at feature level 3. */
    SNAPSHOT_LOG,
    SWITCHOVER,
    FAILOVER,
    RESEED,
    SETTINGS,
    /** Carries a management message. A node of an earlier release responds with an error. */
    MANAGE,
    /**
     * Requests a replica's log lineage (its history of epochs). It is sent only to a site at
     * feature level 3.
     */
    LINEAGE,
    /**
     * Assigns a log id to a group on the witness. A witness of an earlier release responds with an
     * error.
     */
    ASSIGN_LOG
}
