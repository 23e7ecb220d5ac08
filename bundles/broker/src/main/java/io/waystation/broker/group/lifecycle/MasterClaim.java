package io.waystation.broker.group.lifecycle;

/** Indicates whether a replica is confirmed to be the only master of its group. */
public enum MasterClaim {
    /** The replica is not master, or it holds no master lease and cannot accept writes. */
    NONE,

    /**
     * The replica accepts writes although it holds no master lease, because the controller is down
     * or a network partition has just begun.
     */
    UNCONFIRMED,

    /**
     * The replica holds the controller's master lease, or its replication strategy elects its own
     * master. Such a strategy makes an outdated master step down automatically.
     */
    CONFIRMED
}
