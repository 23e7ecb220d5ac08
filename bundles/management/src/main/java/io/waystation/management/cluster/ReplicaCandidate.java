package io.waystation.management.cluster;

import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A node that could host another replica of a group. A node's zone is known only if it already
 * hosts a replica of some group.
 *
 * @param zone the node's zone; empty if unknown
 * @param replicas the number of replicas of all groups on the node
 */
record ReplicaCandidate(String node, String zone, long replicas) {

    /**
     * Chooses the node for a new replica, preferring a zone without a replica of the group and then
     * the node with the fewest replicas. Returns empty if every eligible node already hosts the
     * group.
     *
     * @param all all groups of the cluster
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
                                .thenComparingLong(ReplicaCandidate::replicas)
                                .thenComparing(ReplicaCandidate::node))
                .map(ReplicaCandidate::node);
    }

    /**
     * Returns the node as a candidate for a new replica. Returns empty if the node is drained or
     * none of its replicas responds.
     */
    private static Optional<ReplicaCandidate> of(String node, List<BrokerGroup> all) {
        List<Replica> replicas =
                all.stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(replica -> replica.node().equals(node))
                        .toList();
        boolean isUnreachable =
                !replicas.isEmpty()
                        && replicas.stream().allMatch(each -> each.state() == Replica.State.SILENT);
        if (isUnreachable || replicas.stream().anyMatch(Replica::drained)) {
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
