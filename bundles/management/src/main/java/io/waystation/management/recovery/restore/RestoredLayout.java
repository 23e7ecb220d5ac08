package io.waystation.management.recovery.restore;

import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Places the groups and voters of a backup on the nodes of the current cluster. Whatever fits stays
 * as it was. Not thread-safe.
 */
final class RestoredLayout {
    private static final int COPIES_DEFAULT = 3;
    private static final int PORT_MAX = 65_535;
    private static final int PORT_STEP = 10;

    private final Collection<NodeInfo> nodes;
    private final List<NodeInfo> brokers;
    private final Map<String, Integer> replicas = new HashMap<>();
    private final Map<String, Integer> masters = new HashMap<>();

    /** The ports that are taken, each as {@code host:port}. */
    private final Set<String> ports = new HashSet<>();

    RestoredLayout(Collection<NodeInfo> nodes) {
        this.nodes = nodes;
        brokers = nodes.stream().filter(NodeInfo::isBroker).toList();
        for (NodeInfo node : nodes) {
            node.ports().entrySet().stream()
                    .filter(port -> !port.getKey().equals(NodeInfo.BROKER_PORT))
                    .forEach(port -> ports.add(address(node, port.getValue())));
        }
    }

    /**
     * Returns the members of the next group, with the preferred master first.
     *
     * @param former its members in the backup; empty if they are unknown
     */
    List<String> members(List<String> former) {
        List<String> chosen = new ArrayList<>(former);
        if (former.isEmpty() || !names(brokers).containsAll(former)) {
            chosen = spread(brokers, former.isEmpty() ? COPIES_DEFAULT : former.size(), replicas);
            chosen.sort(Comparator.comparing(node -> masters.getOrDefault(node, 0)));
        }
        chosen.forEach(node -> replicas.merge(node, 1, Integer::sum));
        masters.merge(chosen.getFirst(), 1, Integer::sum);
        return chosen;
    }

    /** Returns the voters, given those in the backup. */
    List<String> voters(List<String> former) {
        if (former.size() % 2 == 1 && names(nodes).containsAll(former)) {
            return former;
        }
        int count = Math.min(nodes.size(), Math.max(COPIES_DEFAULT, former.size()));
        return spread(nodes, (count - 1) | 1, Map.of());
    }

    /** Chooses up to {@code count} nodes in as many zones as possible, the least loaded first. */
    private static List<String> spread(
            Collection<NodeInfo> candidates, int count, Map<String, Integer> load) {
        List<NodeInfo> left = new ArrayList<>(candidates);
        List<NodeInfo> chosen = new ArrayList<>();
        while (chosen.size() < count && !left.isEmpty()) {
            NodeInfo next =
                    Collections.min(
                            left,
                            Comparator.<NodeInfo>comparingLong(node ->
                                            chosen.stream()
                                                    .filter(each -> each.zone().equals(node.zone()))
                                                    .count())
                                    .thenComparing(node -> load.getOrDefault(node.id().value(), 0))
                                    .thenComparing(NodeInfo::id));
            left.remove(next);
            chosen.add(next);
        }
        return new ArrayList<>(names(chosen));
    }

    /** Returns the number of zones that some nodes are in. */
    long zones(List<String> members) {
        return nodes.stream()
                .filter(node -> members.contains(node.id().value()))
                .map(NodeInfo::zone)
                .distinct()
                .count();
    }

    /** Takes a port offset on all brokers, and returns false if it is not free on one of them. */
    boolean reserve(int offset) {
        List<NodeInfo> fixed = brokers.stream().filter(node -> node.brokerPort(0) != 0).toList();
        List<String> needed =
                fixed.stream().map(node -> address(node, node.brokerPort(offset))).toList();
        if (!Collections.disjoint(ports, needed)
                || fixed.stream().anyMatch(node -> node.brokerPort(offset) > PORT_MAX)) {
            return false;
        }
        ports.addAll(needed);
        return true;
    }

    /**
     * Takes the lowest free port offset that is a multiple of ten.
     *
     * @throws ManagementException INVALID if there is none
     */
    int reserveAny(String group) {
        for (int offset = 0; offset < PORT_MAX; offset += PORT_STEP) {
            if (reserve(offset)) {
                return offset;
            }
        }
        throw Reason.INVALID.because(
                "RESTORE_NO_PORT", "No port above broker.port is free for group {0}", group);
    }

    private static String address(NodeInfo node, int port) {
        return node.endpoints().host() + ":" + port;
    }

    private static List<String> names(Collection<NodeInfo> nodes) {
        return nodes.stream().map(node -> node.id().value()).toList();
    }
}
