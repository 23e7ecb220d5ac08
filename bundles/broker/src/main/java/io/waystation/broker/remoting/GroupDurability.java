package io.waystation.broker.remoting;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.replication.GroupOptions;

import java.util.List;
import java.util.Set;

/**
 * Compares a broker group with the others. A <em>weaker</em> group can lose acknowledged messages
 * with one node, while another group does not. It gets new topics only on request
 * (docs/design/clients.md#topics-and-queues). Thread-safe and non-blocking.
 */
public record GroupDurability(BrokerOptions options, ReplicaView replica, RouteRegistry routes) {
    /**
     * The permission bit of a route by which a master announces a synchronous strategy. Not sent to
     * clients.
     */
    private static final int SYNCHRONOUS = 64;

    private static final Set<String> SYNCHRONOUS_STRATEGIES = Set.of("sync", "raft");

    public boolean isSynchronous() {
        return SYNCHRONOUS_STRATEGIES.contains(strategy());
    }

    public boolean isWeaker() {
        return !weakness().isEmpty();
    }

    /**
     * Returns {@code ONE_COPY} or {@code ASYNC} if this group is weaker, and otherwise an empty
     * string.
     */
    public String weakness() {
        List<GroupName> others =
                options.topology().replicatedGroups().stream()
                        .filter(group -> !group.equals(options.group()))
                        .toList();
        if (!others.isEmpty() && options.topology().members().size() == 1) {
            return "ONE_COPY";
        }
        return strategy().equals("async") && others.stream().anyMatch(this::announcesSynchronous)
                ? "ASYNC"
                : "";
    }

    /**
     * Adds this group's kind of strategy to the route of the trace topic, which every master
     * publishes. Returns other routes unchanged.
     */
    public TopicRoute announce(TopicRoute route) {
        if (!route.topic().equals(Names.TRACE_TOPIC) || !isSynchronous()) {
            return route;
        }
        return new TopicRoute(
                route.topic(),
                route.readQueues(),
                route.writeQueues(),
                route.permissions() | SYNCHRONOUS,
                route.systemFlag());
    }

    private boolean announcesSynchronous(GroupName group) {
        TopicRoute route = routes.queues(Names.TRACE_TOPIC).get(group);
        return route != null && (route.permissions() & SYNCHRONOUS) != 0;
    }

    private String strategy() {
        // A change between sync and async is only an option; it is not in the log.
        return replica.options()
                .getOrDefault(GroupOptions.STRATEGY, replica.strategy(options.strategy()));
    }
}
