package io.waystation.transport.features;

import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

/** A conflict between the cluster ids of this node and a peer. Immutable. */
public record ForeignCluster(NodeId self, String ownId, NodeId peer, String peerId) {
    /**
     * The alarm's duration, which exceeds the interval at which the peer reconnects or announces
     * its id.
     */
    private static final long ALARM_MS = 30_000;

    /**
     * Raises or extends the alarm.
     *
     * @param isRefused whether the nodes refuse each other's connections
     */
    public void raise(ReplicaAlarms alarms, boolean isRefused) {
        String effect =
                isRefused
                        ? "They exchange no data."
                        : "Their ids come from an earlier release and could not be reconciled.";
        alarms.raise(
                new ReplicaAlarm(
                        "FOREIGN_CLUSTER",
                        peer.value(),
                        0,
                        "Node %s belongs to cluster %s, but node %s belongs to cluster %s. %s If they are meant to be one cluster, stop the node with the wrong id and run 'waystation node reset' on it."
                                .formatted(peer, peerId, self, ownId, effect)),
                ALARM_MS);
    }
}
