package io.waystation.store.lmdb;

import io.waystation.spi.Check;

/** The flush mode, which defines when an append counts as durable. */
enum FlushMode {
    /** An append is durable once it has been fsynced. */
    SYNC,
    /**
     * An append is durable once it has been written to the operating system. It survives a process
     * crash but not a power failure.
     */
    ASYNC;

    static FlushMode of(String value) {
        Check.input(
                value.equals("sync") || value.equals("async"),
                "store.flush is '%s', not sync or async",
                value);
        return value.equals("sync") ? SYNC : ASYNC;
    }
}
