package io.waystation.internal.replication;

import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

/**
 * Creates the alarms that replication strategies raise about elections among restarted replicas.
 */
public final class RecoveryAlarms {
    /** The kind of the {@link #electedWithout} alarm, whose subject is the missing node. */
    public static final String ELECTED_WITHOUT = "ELECTED_WITHOUT_REPLICA";

    /** The kind of the {@link #ahead} alarm, whose subject is the node with the extra records. */
    public static final String AHEAD = "REPLICA_AHEAD";

    private RecoveryAlarms() {}

    /**
     * Returns the alarm for an election that went ahead without a replica, because the wait for
     * that replica timed out.
     */
    public static ReplicaAlarm electedWithout(NodeId missing) {
        return new ReplicaAlarm(
                ELECTED_WITHOUT,
                missing.value(),
                0,
                "After a restart, the master was elected without the replica on node "
                        + missing
                        + ". If another node has returned with an older disk, acknowledged messages"
                        + " may be only there. Start that node, or remove its replica if it is"
                        + " lost.");
    }

    /** Returns the alarm for a replica with committed records that the master lacks. */
    public static ReplicaAlarm ahead(NodeId replica, NodeId master) {
        return new ReplicaAlarm(
                AHEAD,
                replica.value(),
                0,
                "The replica on node "
                        + replica
                        + " had committed messages that the master on node "
                        + master
                        + " lacks. They are kept in quarantine, and the replica is rebuilt. Run"
                        + " 'waystation quarantine list' and republish them.");
    }
}
