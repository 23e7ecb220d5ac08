package io.waystation.broker.group;

/** How certain a replica is that it is the only master of its group. */
public enum MasterClaim {
    /** It is not master, or it has neither a lease nor the ability to write. */
    NONE,

    /** It accepts writes without a lease: the controller is down, or a partition has just begun. */
    UNCONFIRMED,

    /** It holds the lease, or its strategy steps down by itself. */
    CONFIRMED
}
