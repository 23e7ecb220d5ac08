package io.waystation.management.cluster;

import java.util.List;

/**
 * A zone of the cluster.
 *
 * @param name the zone's name; empty for the nodes whose zone is unknown because they do not
 *     respond
 * @param nodes the nodes in the zone
 * @param mastered the broker groups whose master is in the zone; the zone's clients prefer them for
 *     local-first topics
 * @param networks the client networks, as {@code address/bits}, whose clients belong to the zone
 *     unless they declare another
 */
public record Zone(String name, List<String> nodes, List<String> mastered, List<String> networks) {

    public Zone {
        nodes = List.copyOf(nodes);
        mastered = List.copyOf(mastered);
        networks = List.copyOf(networks);
    }
}
