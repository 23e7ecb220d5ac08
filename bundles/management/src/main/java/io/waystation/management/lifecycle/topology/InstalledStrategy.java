package io.waystation.management.lifecycle.topology;

import io.waystation.controller.ControllerState;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.StrategyOffer;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.core.rpc.NodeCalls;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A replication strategy that a new broker group can use.
 *
 * @param nodes the reachable broker nodes that have its plugin, and whose settings allow it
 * @param membersMax the largest number of replicas that it supports
 */
public record InstalledStrategy(String name, List<String> nodes, int membersMax) {

    /** The strategies of every release, in the order in which they are offered. */
    private static final List<String> SHIPPED = List.of("sync", "async", "raft");

    /** Asks the broker nodes for their strategies. The default is first. Blocks. */
    static List<InstalledStrategy> list(TopologyAccess access, ControllerState state) {
        List<String> brokers =
                state.topology().nodes().values().stream()
                        .filter(NodeInfo::isBroker)
                        .map(NodeInfo::id)
                        .filter(access::isReachable)
                        .map(id -> id.value())
                        .sorted()
                        .toList();
        Map<String, InstalledStrategy> byName = new TreeMap<>();
        Requests.map(brokers, node -> on(access.calls(), node)).stream()
                .flatMap(List::stream)
                .forEach(each -> byName.merge(each.name(), each, InstalledStrategy::merge));
        return byName.values().stream()
                .sorted(Comparator.comparingInt(InstalledStrategy::rank))
                .toList();
    }

    /**
     * Returns the largest number of replicas that a strategy supports, according to the first of
     * the nodes that has it; {@link Integer#MAX_VALUE} if none has. Blocks.
     */
    public static int limitOf(NodeCalls calls, List<String> nodes, String strategy) {
        if (SHIPPED.contains(strategy)) {
            return Integer.MAX_VALUE;
        }
        return nodes.stream()
                .flatMap(node -> on(calls, node).stream())
                .filter(each -> each.name.equals(strategy))
                .findFirst()
                .map(each -> each.membersMax)
                .orElse(Integer.MAX_VALUE);
    }

    private static List<InstalledStrategy> on(NodeCalls calls, String node) {
        List<StrategyOffer> offers;
        try {
            offers = calls.call(node, NodeAgent.STRATEGIES, "").strategies();
        } catch (ManagementException e) {
            // Its failure must not hide the built-in ones. The preview of a group probes the node.
            offers =
                    SHIPPED.stream()
                            .map(name -> new StrategyOffer(name, Integer.MAX_VALUE, true))
                            .toList();
        }
        return offers.stream()
                .filter(StrategyOffer::isUsable)
                .map(offer ->
                        new InstalledStrategy(offer.name(), List.of(node), offer.membersMax()))
                .toList();
    }

    private InstalledStrategy merge(InstalledStrategy other) {
        return new InstalledStrategy(
                name,
                Stream.concat(nodes.stream(), other.nodes.stream()).distinct().toList(),
                Math.min(membersMax, other.membersMax));
    }

    private int rank() {
        return SHIPPED.contains(name) ? SHIPPED.indexOf(name) : SHIPPED.size();
    }
}
