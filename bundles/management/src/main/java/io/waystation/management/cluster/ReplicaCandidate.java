package io.waystation.management.cluster;

import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A node that could have a further replica of a group. In which zone one stands is known of those
 * that have a replica of any group.
 *
 * @param zone empty: unknown
 * @param replicas of all groups on it
 */
record ReplicaCandidate(String node, String zone, long replicas) {

    /**
     * The best one: in a zone that has no replica of the group yet, and of those with the fewest
     * replicas. Empty when each node that answers has one.
     *
     * @param all groups of the cluster
     */
    static Optional<String> choose(
            BrokerGroup group, List<BrokerGroup> all, Collection<String> nodes) {
        List<String> zones = group.replicas().stream().map(Replica::zone).toList();
        return nodes.stream()
                .filter(node -> !group.members().contains(node))
                .flatMap(node -> of(node, all).stream())
                .min(
                        Comparator.comparing((ReplicaCandidate place) -> zones.contains(place.zone))
                                .thenComparing(place -> place.zone.isEmpty())
                                .thenComparing(ReplicaCandidate::replicas)
                                .thenComparing(ReplicaCandidate::node))
                .map(ReplicaCandidate::node);
    }

    /** Empty when no replica of the node answers, or no master is wanted there. */
    private static Optional<ReplicaCandidate> of(String node, List<BrokerGroup> all) {
        List<Replica> replicas =
                all.stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(replica -> replica.node().equals(node))
                        .toList();
        boolean isSilent =
                !replicas.isEmpty()
                        && replicas.stream().allMatch(each -> each.state() == Replica.State.SILENT);
        if (isSilent || replicas.stream().anyMatch(Replica::drained)) {
            return Optional.empty();
        }
        String zone =
                replicas.stream()
                        .map(Replica::zone)
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .orElse("");
        return Optional.of(new ReplicaCandidate(node, zone, replicas.size()));
    }
}
