package io.waystation.controller.admin;

import io.waystation.controller.ControllerState;
import io.waystation.spi.NodeId;

import java.util.List;

/**
 * A snapshot of the controller's state and of the replicas' status, for operators.
 *
 * @param leader the controller leader, which supplied the snapshot
 * @param replicas the replicas that the leader can currently reach
 * @param lastReports the last report of each replica, merged from all voters that responded
 */
public record ControllerView(
        NodeId leader,
        ControllerState state,
        List<ReplicaView> replicas,
        List<LastReplicaReport> lastReports) {

    public ControllerView {
        replicas = List.copyOf(replicas);
        lastReports = List.copyOf(lastReports);
    }
}
