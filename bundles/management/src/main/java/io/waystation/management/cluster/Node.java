package io.waystation.management.cluster;

import java.util.List;

/**
 * A node of the cluster, as far as this node knows of it.
 *
 * @param zone in which it stands; empty: unknown
 * @param roles as registered; at feature level 1, of other nodes only {@code broker}, where they
 *     have a replica
 * @param address on which it speaks to other nodes, {@code host:port}; empty where a node is alone
 * @param version of the appliance on it; empty: unknown
 * @param startedMs when it was started, in ms since 1970; 0: unknown
 * @param voter whether it votes in the controller
 * @param leader whether it leads the controller now
 * @param drained whether it is not to be master of anything
 * @param mastered broker groups of which it is master
 * @param hosted broker groups of which it has a replica
 */
public record Node(
        String id,
        String zone,
        List<String> roles,
        String address,
        State state,
        String version,
        long startedMs,
        boolean voter,
        boolean leader,
        boolean drained,
        List<String> mastered,
        List<String> hosted) {

    /** Whether it runs. */
    public enum State {
        /** It answers. */
        UP,
        /** None of its replicas responds; or it has none and is not connected. */
        SILENT,
        /** Reported only by earlier releases. */
        UNKNOWN
    }

    public Node {
        roles = List.copyOf(roles);
        mastered = List.copyOf(mastered);
        hosted = List.copyOf(hosted);
    }
}
