package io.waystation.transport.features;

import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

/** A conflict between the cluster ids of this node and a peer. Immutable. */
public record ForeignCluster(NodeId self, String ownId, NodeId peer, String peerId) {
    /** The kind of the alarm. */
    public static final String ALARM = "FOREIGN_CLUSTER";

    /**
     * How long the alarm stays active after it was last raised. This exceeds the interval at which
     * the peer reconnects or announces its cluster id, so the alarm stays active while the conflict
     * lasts.
     */
    private static final long ALARM_MS = 30_000;

    /**
     * Raises the {@code FOREIGN_CLUSTER} alarm for this conflict, or extends it if it is active.
     *
     * @param isRefused whether the nodes refuse each other's connections
     */
    public void raise(ReplicaAlarms alarms, boolean isRefused) {
        String effect = isRefused ? "They exchange no data." : "Their ids could not be reconciled.";
        alarms.raise(
                new ReplicaAlarm(
                        ALARM,
                        peer.value(),
                        0,
                        "Node %s belongs to cluster %s, but node %s belongs to cluster %s. %s If they are meant to be one cluster, stop the node with the wrong id and run 'waystation node reset' on it. During a restore, wait instead: each node switches by itself."
                                .formatted(peer, peerId, self, ownId, effect)),
                ALARM_MS);
    }
}
