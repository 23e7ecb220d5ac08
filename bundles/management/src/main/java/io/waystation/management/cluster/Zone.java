package io.waystation.management.cluster;

import java.util.List;

/**
 * A zone of the cluster.
 *
 * @param name empty: that of nodes which do not answer
 * @param nodes that stand in it
 * @param mastered broker groups whose master does: its clients' own, for topics that are local
 *     first
 * @param networks addresses of clients that belong to it unless they declare another, {@code
 *     address/bits}
 */
public record Zone(String name, List<String> nodes, List<String> mastered, List<String> networks) {

    public Zone {
        nodes = List.copyOf(nodes);
        mastered = List.copyOf(mastered);
        networks = List.copyOf(networks);
    }
}
