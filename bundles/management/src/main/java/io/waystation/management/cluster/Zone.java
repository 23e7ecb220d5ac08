package io.waystation.management.cluster;

import java.util.List;

/**
 * A zone of the cluster.
 *
 * @param name the zone's name; empty for the entry that lists unreachable nodes, whose zone is
 *     unknown
 * @param nodes the nodes in the zone
 * @param mastered the broker groups whose master is in the zone; the zone's clients prefer them for
 *     local-first topics
 * @param networks the zone's client networks, in CIDR notation. A client in one of them belongs to
 *     the zone unless it declares a different zone
 */
public record Zone(String name, List<String> nodes, List<String> mastered, List<String> networks) {

    public Zone {
        nodes = List.copyOf(nodes);
        mastered = List.copyOf(mastered);
        networks = List.copyOf(networks);
    }
}
