package io.waystation.broker.jms;

import io.waystation.broker.jms.policy.MessageRoutes;
import io.waystation.broker.jms.policy.StoredRoute;
import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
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

    /** Checks what only the broker can, and changes nothing. */
    void check(JmsFields request) {
        selectorOf(MessageRoute.of(request.get(JmsField.PROPERTIES)));
    }

    private Selector selectorOf(MessageRoute route) {
        if (!catalog.gate().isOpenForLevel7()) {
            throw JmsError.UNSUPPORTED.exception(
                    CodedMessage.of(
                            "JMS_ROUTE_LEVEL",
                            "A route requires feature level 7 at every site. Upgrade all nodes,"
                                    + " then run 'waystation cluster finalize-upgrade'"));
        }
        return Selector.of(
                new JmsFields().with(JmsField.SELECTOR, route.selector()), catalog.gate());
    }

    void put(JmsFields request) {
        MessageRoute route = MessageRoute.of(request.get(JmsField.PROPERTIES));
        Selector selector = selectorOf(route);
        RouteRules.check(routes.saved().stream().map(StoredRoute::route).toList(), route);
        catalog.sources()
                .requireRoom(
                        queuesOf(route).stream()
                                .filter(queue -> queue.route() == null)
                                .map(queue -> route.topicOf(queue.destination().address().name()))
                                .filter(Objects::nonNull)
                                .toList());
        for (JmsAddress address : route.namedDestinations()) {
            catalog.declare(catalog.ensure(address, Destination.NO_OWNER));
        }
        MessageRoute replaced = routes.put(route, selector);
        if (replaced != null) {
            reassignQueuesOf(replaced);
        }
        reassignQueuesOf(route);
    }

    void delete(JmsFields request) {
        String name = Objects.toString(request.get(JmsField.PROPERTIES).get("name"), "");
        reassignQueuesOf(routes.delete(name));
    }

    private void reassignQueuesOf(MessageRoute route) {
        queuesOf(route).forEach(catalog.sources()::resume);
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
