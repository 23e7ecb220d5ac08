package io.waystation.management.cluster;

import java.util.List;

/**
 * A node of the cluster, as seen from this node.
 *
 * @param zone the node's zone; empty if unknown
 * @param roles the registered roles
 * @param address the {@code host:port} for traffic between nodes; empty on a standalone node
 * @param version the node's software version; empty if unknown
 * @param startedMs the node's start time in epoch milliseconds; 0 if unknown
 * @param stopsInSeconds how long a stopping node still forwards for its clients; otherwise 0
 * @param voter whether the node is a controller voter
 * @param leader whether the node is the controller leader
 * @param drained whether the node is excluded from being a master
 * @param mastered the broker groups whose master is on this node
 * @param hosted the broker groups that have a replica on this node
 */
public record Node(
        String id,
        String zone,
        List<String> roles,
        String address,
        State state,
        String version,
        long startedMs,
        long stopsInSeconds,
        boolean voter,
        boolean leader,
        boolean drained,
        List<String> mastered,
        List<String> hosted) {

    /** The reachability of a node. */
    public enum State {
        /** The node responds. */
        UP,
        /**
         * None of the node's replicas responds, or the node has no replicas and is not connected.
         */
        SILENT
    }

    public Node {
        roles = List.copyOf(roles);
        mastered = List.copyOf(mastered);
        hosted = List.copyOf(hosted);
    }
}
