package io.waystation.broker.jms.policy;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.MessageRoute;
import io.waystation.wire.jms.RouteRules;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The saved message routes and the built-in one. See {@code docs/design/jms.md#routes}. */
public final class MessageRoutes {
    private final Rows rows;
    private final Map<String, StoredRoute> saved = new TreeMap<>();

    /** The virtual routes, in the order in which they claim a queue. */
    private List<StoredRoute> virtual = List.of();

    private long version;

    /** Loads the routes from the stored rows. */
    public MessageRoutes(Rows rows) {
        this.rows = rows;
        rows.forEach(
                Table.ROUTE.key(),
                row -> {
                    StoredRoute stored = StoredRoute.read(row);
                    saved.put(stored.route().name(), stored);
                });
        changed();
    }

    /** Returns a positive number that changes with the routes, for caches. */
    public long version() {
        return version;
    }

    /** Returns the saved routes by name. */
    public List<StoredRoute> saved() {
        return List.copyOf(saved.values());
    }

    /** Returns the saved route of a name, if any. */
    public @Nullable StoredRoute find(String name) {
        return saved.get(name);
    }

    /** Returns the routes of the messages that are sent to a destination. */
    public List<StoredRoute> from(JmsAddress address) {
        return Stream.concat(saved.values().stream(), Stream.of(StoredRoute.BUILT_IN))
                .filter(each -> each.route().appliesTo(address))
                .toList();
    }

    /**
     * Returns the virtual route to which a queue of this name belongs: the saved one with the most
     * specific topics, or else the built-in one.
     */
    public @Nullable StoredRoute feeding(String queue) {
        for (StoredRoute each : virtual) {
            if (each.route().topicOf(queue) != null) {
                return each;
            }
        }
        return null;
    }

    /**
     * Returns the topics that a queue gets only once somebody who may read them has subscribed it,
     * because no operator has granted that; null unless the queue belongs to the built-in route.
     */
    public @Nullable DestinationPattern awaitedTopic(String queue) {
        StoredRoute route = feeding(queue);
        return route == null || route.isSaved() ? null : route.route().topicOf(queue);
    }

    /** Returns whether a name stands for other queues, rather than being a queue's own name. */
    public boolean isQueuePattern(String name) {
        return DestinationPattern.hasWildcard(name) && feeding(name) == null;
    }

    /** Throws if a route names a destination, whose deletion would make its sends fail. */
    public void requireUnnamed(JmsAddress address) {
        for (StoredRoute each : saved.values()) {
            if (each.route().namedDestinations().contains(address)) {
                throw JmsError.ILLEGAL_STATE.exception(
                        CodedMessage.of(
                                "JMS_IN_ROUTE",
                                "The {0} is part of the route {1}; change or delete that first",
                                address.described(),
                                each.route().name()));
            }
        }
    }

    /** Stores a route that keeps the {@link RouteRules}, and replaces the one of its name. */
    public void put(MessageRoute route, Selector selector) {
        StoredRoute replaced = saved.get(route.name());
        StoredRoute stored =
                new StoredRoute(replaced == null ? rows.nextId() : replaced.id(), route, selector);
        rows.put(Table.ROUTE.key(stored.id()), stored.toRow());
        saved.put(route.name(), stored);
        changed();
    }

    public void delete(String name) {
        RouteRules.requireChangeable(name);
        StoredRoute stored = saved.remove(name);
        if (stored == null) {
            throw JmsError.INVALID_DESTINATION.exception(
                    CodedMessage.of("JMS_NO_ROUTE", "The route {0} does not exist", name));
        }
        rows.delete(Table.ROUTE.key(stored.id()));
        changed();
    }

    private void changed() {
        version++;
        Stream<StoredRoute> bySpecificity =
                saved.values().stream()
                        .filter(each -> each.route().isVirtual())
                        .sorted(Comparator.comparing(each -> each.route().from().names()));
        virtual = Stream.concat(bySpecificity, Stream.of(StoredRoute.BUILT_IN)).toList();
    }
}
