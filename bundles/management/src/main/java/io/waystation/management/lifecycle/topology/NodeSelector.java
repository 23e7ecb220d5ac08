package io.waystation.management.lifecycle.topology;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.spi.NodeId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses nodes to host replicas or to become controller voters. It prefers the least used zone,
 * and then the node with the fewest replicas.
 */
record NodeSelector(ControllerState state, Predicate<NodeId> isReachable) {
    /** Returns the best node to add to those that are already chosen. */
    Optional<NodeId> next(Collection<NodeId> chosen, Predicate<NodeInfo> isEligible) {
        Collection<NodeInfo> nodes = state.topology().nodes().values();
        List<String> zones =
                nodes.stream()
                        .filter(node -> chosen.contains(node.id()))
                        .map(NodeInfo::zone)
                        .toList();
        return nodes.stream()
                .filter(isEligible)
                .filter(node -> !chosen.contains(node.id()) && isAvailable(node.id()))
                .min(
                        Comparator.comparingInt((NodeInfo node) ->
                                        Collections.frequency(zones, node.zone()))
                                .thenComparingLong(node ->
                                        count(group -> group.desiredMembers().contains(node.id())))
                                .thenComparingLong(node ->
                                        count(group ->
                                                group.desiredMembers()
                                                        .getFirst()
                                                        .equals(node.id())))
                                .thenComparing(NodeInfo::id))
                .map(NodeInfo::id);
    }

    /** Returns up to {@code count} broker nodes, the preferred master first. */
    List<NodeId> members(int count) {
        List<NodeId> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            next(members, NodeInfo::isBroker).ifPresent(members::add);
        }
        return members;
    }

    private boolean isAvailable(NodeId node) {
        return isReachable.test(node)
                && !state.topology().leavingNodes().contains(node)
                && !state.configuration()
                        .values()
                        .containsKey(Configuration.drainedKey(node.value()));
    }

    private long count(Predicate<GroupRecord> condition) {
        return state.groups().values().stream().filter(condition).count();
    }
}
