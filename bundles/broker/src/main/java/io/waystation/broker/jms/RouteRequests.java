package io.waystation.broker.jms;

import io.waystation.broker.jms.policy.MessageRoutes;
import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.FeatureGate;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.MessageRoute;
import io.waystation.wire.jms.RouteRules;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Executes the management commands for message routes. Confined to the group's executor. */
final class RouteRequests {
    private final Catalog catalog;
    private final MessageRoutes routes;

    RouteRequests(Catalog catalog) {
        this.catalog = catalog;
        this.routes = catalog.routes();
    }

    /** Returns the saved routes whose id is at least {@code id}, in creation order. */
    Stream<StoredRoute> from(long id) {
        return routes.saved().stream()
                .filter(each -> each.id() >= id)
                .sorted(Comparator.comparingLong(StoredRoute::id));
    }

    static JmsFields describe(StoredRoute stored) {
        return new JmsFields()
                .with(
                        JmsField.PROPERTIES,
                        new HashMap<String, @Nullable Object>(stored.route().attributes()));
    }

    /** Returns whether a request is one of a route's preview, which must store nothing. */
    static boolean isOfPreview(JmsRequest request) {
        String name =
                request.operation() == JmsOperation.MANAGE
                        ? request.fields().find(JmsField.NAME)
                        : null;
        return JmsCommand.LIST_ROUTES.name().equals(name)
                || JmsCommand.CHECK_ROUTE.name().equals(name);
    }

    /** Executes a request {@linkplain #isOfPreview of a preview} in a group without JMS state. */
    static JmsFields executeWithoutState(JmsRequest request, FeatureGate gate) {
        request.caller().requireAdministrator();
        if (request.fields().get(JmsField.NAME).equals(JmsCommand.CHECK_ROUTE.name())) {
            check(request.fields(), gate);
        }
        return new JmsFields().with(JmsField.ITEMS, List.of());
    }

    /** Checks what only the broker can, and changes nothing. */
    static void check(JmsFields request, FeatureGate gate) {
        selectorOf(MessageRoute.of(request.get(JmsField.PROPERTIES)), gate);
    }

    private static Selector selectorOf(MessageRoute route, FeatureGate gate) {
        RouteRules.checkLevel(gate.isOpenForLevel7());
        return Selector.of(new JmsFields().with(JmsField.SELECTOR, route.selector()), gate);
    }

    void put(JmsFields request) {
        MessageRoute route = MessageRoute.of(request.get(JmsField.PROPERTIES));
        Selector selector = selectorOf(route, catalog.gate());
        RouteRules.check(routes.saved().stream().map(StoredRoute::route).toList(), route);
        catalog.sources()
                .requireRoom(
                        queuesOf(route).stream()
                                .filter(queue -> queue.route() == null)
                                .map(queue -> route.topicOf(queue.destination().address().name()))
                                .filter(Objects::nonNull)
                                .toList());
        declareAll(route.namedDestinations());
        List<Subscription> former = release(route.name());
        routes.put(route, selector);
        former.forEach(catalog.sources()::resume);
        queuesOf(route).forEach(catalog.sources()::resume);
    }

    /** Declares destinations, and creates the missing ones: all of them, or none. */
    private void declareAll(List<JmsAddress> named) {
        List<JmsAddress> missing =
                named.stream().filter(each -> catalog.find(each) == null).toList();
        if (!missing.isEmpty()) {
            catalog.requireRoomFor(missing);
        }
        named.forEach(each -> catalog.declare(catalog.ensure(each, Destination.NO_OWNER)));
    }

    void delete(JmsFields request) {
        String name = Objects.toString(request.get(JmsField.PROPERTIES).get("name"), "");
        List<Subscription> former = release(name);
        routes.delete(name);
        former.forEach(catalog.sources()::resume);
    }

    /** Prepares the queues of a route for its replacement or deletion, and returns them. */
    private List<Subscription> release(String name) {
        StoredRoute saved = routes.find(name);
        List<Subscription> queues = saved == null ? List.of() : queuesOf(saved.route());
        queues.forEach(catalog.sources()::keepSubscribed);
        return queues;
    }

    private List<Subscription> queuesOf(MessageRoute route) {
        if (!route.isVirtual()) {
            return List.of();
        }
        return catalog.destinationsFrom(0).stream()
                .filter(each -> each.address().kind() == JmsAddress.Kind.QUEUE)
                .filter(each -> route.topicOf(each.address().name()) != null)
                .map(Destination::queue)
                .toList();
    }
}
