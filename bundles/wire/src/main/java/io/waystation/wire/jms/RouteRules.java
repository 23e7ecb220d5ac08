package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rules for a cluster's {@linkplain MessageRoute message routes} together, which brokers
 * enforce and tools check in advance. Not thread-safe.
 */
public final class RouteRules {
    /** The maximum number of routes in a cluster, without the built-in one. */
    public static final int ROUTES_MAX = 1_000;

    private static final int TARGETS_MAX = 5_000;

    private final List<MessageRoute> plain = new ArrayList<>();
    private final List<MessageRoute> virtual = new ArrayList<>();
    private final List<String> path = new ArrayList<>();
    private final Set<String> visited = new HashSet<>();

    private RouteRules() {}

    /**
     * Checks that a route may be added, or may replace the one with its name.
     *
     * @param existing valid routes, without the built-in one
     * @throws io.waystation.wire.WireException if it would close a cycle, whatever the selectors
     *     are, or exceed a limit
     */
    public static void check(Collection<MessageRoute> existing, MessageRoute added) {
        requireChangeable(added.name());
        List<MessageRoute> all = new ArrayList<>(existing);
        all.removeIf(route -> route.name().equals(added.name()));
        all.add(added);
        if (all.size() > ROUTES_MAX
                || all.stream().mapToInt(route -> route.to().size()).sum() > TARGETS_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    CodedMessage.of(
                            "JMS_ROUTE_LIMIT",
                            "A cluster can have {0} routes, with {1} targets in all",
                            ROUTES_MAX,
                            TARGETS_MAX));
        }
        all.add(MessageRoute.BUILT_IN);
        RouteRules rules = new RouteRules();
        all.forEach(route -> (route.isVirtual() ? rules.virtual : rules.plain).add(route));
        rules.follow(added);
    }

    /** Throws unless the cluster may store the formats of feature level 7, and thus routes. */
    public static void checkLevel(boolean isAtLevel7) {
        if (!isAtLevel7) {
            throw JmsError.UNSUPPORTED.exception(
                    CodedMessage.of(
                            "JMS_ROUTE_LEVEL",
                            "A route requires feature level 7 at every site. Upgrade all nodes,"
                                    + " then run 'waystation cluster finalize-upgrade'"));
        }
    }

    /** Throws if a name is that of the built-in route. */
    public static void requireChangeable(String name) {
        if (name.equals(MessageRoute.BUILT_IN.name())) {
            throw JmsError.INVALID_REQUEST.exception(
                    CodedMessage.of(
                                    "JMS_ROUTE_BUILT_IN",
                                    "The route {0} is built in, and cannot be changed or deleted",
                                    name)
                            .at("name"));
        }
    }

    /** Searches depth first. A new cycle can only be one that the added route leads to. */
    private void follow(MessageRoute route) {
        if (!visited.add(route.name())) {
            requireNotOnPath(route.name());
            return;
        }
        path.add(route.name());
        List<AddressPattern> reached = reachedBy(route);
        for (MessageRoute next : plain) {
            if (reached.stream().anyMatch(next.from()::overlaps)) {
                follow(next);
            }
        }
        path.remove(path.size() - 1);
    }

    private void requireNotOnPath(String name) {
        int start = path.indexOf(name);
        if (start >= 0) {
            throw JmsError.INVALID_REQUEST.exception(
                    CodedMessage.of(
                                    "JMS_ROUTE_CYCLE",
                                    "Messages would go in a cycle, through the routes {0}",
                                    PolicyRules.printable(
                                            String.join(", ", path.subList(start, path.size()))))
                            .at("to"));
        }
    }

    /** A virtual route is no step of its own, because its queues depend on the topic. */
    private List<AddressPattern> reachedBy(MessageRoute route) {
        List<AddressPattern> reached = new ArrayList<>(route.reach());
        for (AddressPattern target : route.reach()) {
            for (MessageRoute each : virtual) {
                AddressPattern queues = each.queuesOf(target);
                if (queues != null) {
                    reached.add(queues);
                }
            }
        }
        return reached;
    }
}
