package io.waystation.broker.group.lifecycle;

/** The level of assurance that a replica is the only master of its group. */
public enum MasterClaim {
    /** The replica is not master, or it has neither a lease nor the ability to write. */
    NONE,

    /**
     * The replica accepts writes without a lease: the controller is down, or a partition has just
     * begun.
     */
    UNCONFIRMED,

    /**
     * The replica holds the controller's lease, or it is the master of a self-electing strategy,
     * which makes an outdated master step down automatically.
     */
    CONFIRMED
}
