package io.waystation.drlink.protocol;

/** The first field of a request. {@link RemoteNode} shows the other fields and the responses. */
public enum Operation {
    REPORT,
    VOTE,
    FETCH,
    DIGEST,
    CREATE_SNAPSHOT,
    STAGED_SNAPSHOT,
    READ_FILE,
    SWITCHOVER,
    FAILOVER,
    RESEED,
    SETTINGS,
    /** Sent only to a site at feature level 3. */
    LINEAGE,
    /** Sent to the witness. One of an earlier release responds with an error. */
    ASSIGN_LOG
}
