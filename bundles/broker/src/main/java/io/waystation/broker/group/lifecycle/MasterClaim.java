package io.waystation.broker.group.lifecycle;

/** How certain a replica is that it is the only master of its group. */
public enum MasterClaim {
    /** The replica is not master, or it has neither a lease nor the ability to write. */
    NONE,

    /**
     * The replica accepts writes without a lease: the controller is down, or a partition has just
     * begun.
     */
    UNCONFIRMED,

    /** The replica holds the lease, or its strategy steps down automatically. */
    CONFIRMED
}
