package io.waystation.internal.topology;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The nodes and broker groups of a cluster. Immutable. It is empty on a standalone node and before
 * the first node has registered.
 *
 * @param revision increases with every change
 * @param clusterId the id of the cluster
 * @param nodes the registered nodes, including those that are leaving
 * @param leavingNodes the nodes that are being decommissioned
 * @param removedNodes the decommissioned nodes, whose names are never reused
 * @param deletedGroups the deleted groups, whose names are never reused
 * @param jmsHome the group that stores JMS data; null if there are no groups
 */
public record Topology(
        long revision,
        String clusterId,
        Map<NodeId, NodeInfo> nodes,
        Set<NodeId> leavingNodes,
        Set<NodeId> removedNodes,
        Map<GroupName, GroupDefinition> groups,
        Set<GroupName> deletedGroups,
        @Nullable GroupName jmsHome) {
    /** The topology before the first node has registered. */
    public static final Topology EMPTY =
            new Topology(0, "", Map.of(), Set.of(), Set.of(), Map.of(), Set.of(), null);

    public Topology {
        nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
        leavingNodes = Collections.unmodifiableSet(new TreeSet<>(leavingNodes));
        removedNodes = Collections.unmodifiableSet(new TreeSet<>(removedNodes));
        groups = Collections.unmodifiableMap(new TreeMap<>(groups));
        deletedGroups = Collections.unmodifiableSet(new TreeSet<>(deletedGroups));
    }

    public boolean isEmpty() {
        return revision == 0;
    }

    /** Returns the listening port of a group on a node, or 0 if it is unknown or not fixed. */
    public int port(NodeId node, GroupName group) {
        NodeInfo info = nodes.get(node);
        GroupDefinition definition = groups.get(group);
        return info == null || definition == null ? 0 : info.brokerPort(definition.portOffset());
    }

    /** Returns whether a group must refuse new messages: it is being deleted, or has been. */
    public boolean isDraining(GroupName group) {
        GroupDefinition definition = groups.get(group);
        return definition == null ? deletedGroups.contains(group) : definition.isDraining();
    }

    /**
     * Returns the addresses of the name servers. These are either the addresses that nodes have
     * registered, or the {@code seeds} from this node's settings.
     */
    public List<String> nameServers(List<String> seeds) {
        return addresses(NodeInfo.Endpoints::nameServer, seeds);
    }

    /**
     * Returns the addresses of the name servers' Hazelcast members. These are either the addresses
     * that nodes have registered, or the {@code seeds} from this node's settings.
     */
    public List<String> routeExchanges(List<String> seeds) {
        return addresses(NodeInfo.Endpoints::routeExchange, seeds);
    }

    /**
     * Returns either the seed addresses from the node's settings or the addresses that nodes have
     * registered. The seeds are used until there are more registered addresses than seeds, or a
     * node has been removed or has another address. The lists are never merged, because they may
     * spell the same address differently.
     */
    private List<String> addresses(Function<NodeInfo.Endpoints, String> kind, List<String> seeds) {
        List<String> registered =
                nodes.values().stream()
                        .map(NodeInfo::endpoints)
                        .map(kind)
                        .filter(address -> !address.isEmpty())
                        .toList();
        boolean hasNodeMoved =
                registered.size() == seeds.size()
                        && !Collections.disjoint(registered, seeds)
                        && !registered.containsAll(seeds);
        boolean areSeedsOutdated =
                registered.size() > seeds.size() || hasNodeMoved || !removedNodes.isEmpty();
        return areSeedsOutdated && !registered.isEmpty() ? registered : seeds;
    }
}
