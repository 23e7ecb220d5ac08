package io.waystation.bridge.transfer;

import io.waystation.bridge.home.HomeDestinations;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.MessageRoute;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A recent view of Waystation's routes. It ignores their selectors. Thread-safe. */
final class Routes {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private final HomeDestinations home;
    private List<MessageRoute> routes = List.of();
    private long readNs = System.nanoTime() - FRESH_NS;

    Routes(HomeDestinations home) {
        this.home = home;
    }

    synchronized List<MessageRoute> all() {
        if (System.nanoTime() - readNs >= FRESH_NS) {
            routes = home.routes();
            readNs = System.nanoTime();
        }
        return routes;
    }

    List<MessageRoute> from(JmsAddress source) {
        return all().stream()
                .filter(each -> each.from().matches(source.isQueue(), source.name()))
                .toList();
    }

    /** Returns whether a queue is one of the consumer queues of a virtual topic. */
    boolean feeds(JmsAddress topic, JmsAddress queue) {
        return from(topic).stream()
                .filter(MessageRoute::isVirtual)
                .anyMatch(each -> targets(each, topic, Set.of(queue)).findAny().isPresent());
    }

    boolean isCopied(JmsAddress source) {
        return from(source).stream().anyMatch(each -> !each.isForward());
    }

    /** Returns a destination, and the others through which routes lead from it to a target. */
    List<JmsAddress> before(JmsAddress target, JmsAddress source) {
        Set<JmsAddress> queues = Set.of(target);
        return reach(source, _ -> true, queues).stream()
                .filter(each -> !each.equals(target))
                .filter(each -> reach(each, _ -> true, queues).contains(target))
                .toList();
    }

    /**
     * Returns a destination and all to which routes lead from it.
     *
     * @param existing the destinations among which a virtual route finds its queues
     */
    Set<JmsAddress> reach(
            JmsAddress source, Predicate<MessageRoute> follows, Set<JmsAddress> existing) {
        Set<JmsAddress> reached = new LinkedHashSet<>(List.of(source));
        for (Deque<JmsAddress> open = new ArrayDeque<>(reached); !open.isEmpty(); ) {
            JmsAddress next = open.remove();
            from(next).stream()
                    .filter(follows)
                    .flatMap(each -> targets(each, next, existing))
                    .filter(reached::add)
                    .forEach(open::add);
        }
        return reached;
    }

    static Stream<JmsAddress> targets(
            MessageRoute route, JmsAddress source, Set<JmsAddress> existing) {
        if (!route.isVirtual()) {
            return route.to().stream().map(AddressPattern::address);
        }
        return existing.stream()
                .filter(each -> {
                    DestinationPattern topic = each.isQueue() ? route.topicOf(each.name()) : null;
                    return topic != null && topic.matches(source.name());
                });
    }
}
