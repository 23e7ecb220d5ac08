package io.waystation.drill.cluster;

import java.util.List;

/**
 * The status of a node and its replicas.
 *
 * @param state {@code running}, {@code paused} or {@code ended}
 * @param pid the id of the node's current or last process; 0 if it has never been started
 * @param nameserver the address of the node's name server
 */
public record NodeStatus(
        String node, String state, long pid, String nameserver, List<ReplicaStatus> replicas) {

    public NodeStatus {
        replicas = List.copyOf(replicas);
    }

    public boolean isRunning() {
        return state.equals("running");
    }
}
