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
    SETTINGS
}
