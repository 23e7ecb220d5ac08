package io.waystation.management.messaging.jms;

import io.waystation.client.WaystationException;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.MessageRoute;
import io.waystation.wire.jms.RouteRules;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Manages the routes between JMS destinations for one operator. Thread-safe. */
public final class JmsMessageRoutes {

    public static final Action PUT_JMS_ROUTE =
            Action.of("PUT_JMS_ROUTE", Role.OPERATOR).previewedBy(Role.OPERATOR);
    public static final Action DELETE_JMS_ROUTE = Action.of("DELETE_JMS_ROUTE", Role.OPERATOR);

    private final ActionContext context;
    private final JmsCalls broker;
    private final JmsManagement jms;
    private final ClusterFeatures features;

    public JmsMessageRoutes(
            ActionContext context, Cluster cluster, JmsManagement jms, ClusterFeatures features) {
        this.features = features;
        this.context = context;
        this.broker = new JmsCalls(cluster);
        this.jms = jms;
    }

    @Endpoint(
            route = "GET /jms/routes",
            action = "SEE_JMS",
            summary = "Lists the routes between JMS destinations, the built-in one last")
    public List<JmsMessageRoute> list() {
        return Stream.concat(saved().stream(), Stream.of(MessageRoute.BUILT_IN))
                .map(JmsMessageRoute::of)
                .toList();
    }

    /** Returns the routes that operators have saved, sorted by name. */
    public List<MessageRoute> saved() {
        return context.read(JmsManagement.SEE_JMS, this::read);
    }

    private List<MessageRoute> read() {
        try {
            return broker.list(JmsCommand.LIST_ROUTES, new JmsFields()).stream()
                    .map(item -> MessageRoute.of(item.get(JmsField.PROPERTIES)))
                    .sorted(Comparator.comparing(MessageRoute::name))
                    .toList();
        } catch (ManagementException e) {
            // A master of the previous release does not know the command, and has no routes.
            if (e.getCause() instanceof WaystationException refusal
                    && refusal.responseCode() == JmsError.UNSUPPORTED.code()) {
                return List.of();
            }
            throw e;
        }
    }

    @Endpoint(
            route = "POST /jms/routes/{name}/preview",
            action = "PUT_JMS_ROUTE",
            summary = "Checks a route, and previews which client users gain access through it")
    public RouteAccess preview(
            String name, String from, List<String> to, String mode, @Default("") String selector) {
        return context.preview(
                PUT_JMS_ROUTE,
                () -> {
                    MessageRoute route =
                            parse(new JmsMessageRoute(name, from, to, mode, selector, false));
                    check(route);
                    List<MessageRoute> saved = read();
                    JmsCalls.check(() -> RouteRules.check(saved, route));
                    return access(route, saved);
                });
    }

    /** Throws if the broker would refuse a route's selector, or cannot store routes yet. */
    public void check(MessageRoute route) {
        JmsFields _ = context.preview(PUT_JMS_ROUTE, () -> submit(JmsCommand.CHECK_ROUTE, route));
    }

    /** Returns who would gain access through a route, given the {@link #saved} ones. */
    public RouteAccess access(MessageRoute route, Collection<MessageRoute> saved) {
        return context.preview(
                PUT_JMS_ROUTE,
                () -> RouteAccess.of(jms.clientRules(), jms.mayLink(), route, saved));
    }

    /**
     * Saves a route. A user who may not do that can still repeat an existing one, as a setup script
     * does.
     */
    @Endpoint(
            route = "PUT /jms/routes/{name}",
            action = "PUT_JMS_ROUTE",
            summary = "Creates or replaces a route, which needs the role in JMS_LINK_ROLE")
    public JmsMessageRoute put(
            String name, String from, List<String> to, String mode, @Default("") String selector) {
        return put(new JmsMessageRoute(name, from, to, mode, selector, false), this::saved);
    }

    /** Saves a route for a caller that knows the saved ones, such as one that saves many. */
    public JmsMessageRoute put(JmsMessageRoute written, Supplier<Collection<MessageRoute>> saved) {
        String text =
                "%s %s to %s %s"
                        .formatted(written.mode(), written.from(), written.to(), written.selector())
                        .strip();
        boolean mayPut = jms.mayLink();
        MessageRoute route;
        String access;
        try {
            route = parse(written);
            access = mayPut ? access(route, saved.get()).describe() + "; " : "";
        } catch (ManagementException e) {
            // The audit log records a failed attempt too.
            return context.apply(
                    PUT_JMS_ROUTE,
                    new Change(written.name(), "", text),
                    () -> {
                        throw e;
                    });
        }
        context.change(
                PUT_JMS_ROUTE,
                new Change(route.name(), "", access + text),
                () -> {
                    if (mayPut) {
                        submit(JmsCommand.PUT_ROUTE, route);
                    } else if (!saved.get().contains(route)) {
                        throw Rejection.ROUTE_RESTRICTED.exception();
                    }
                });
        return JmsMessageRoute.of(route);
    }

    @Endpoint(
            route = "DELETE /jms/routes/{name}",
            action = "DELETE_JMS_ROUTE",
            summary = "Deletes a route; its destinations and their messages stay")
    public void delete(String name) {
        context.change(
                DELETE_JMS_ROUTE,
                new Change(name, "", ""),
                () -> call(JmsCommand.DELETE_ROUTE, Map.of("name", name)));
    }

    private JmsFields call(JmsCommand command, Map<String, String> arguments) {
        return broker.call(command, JmsCalls.withArguments(new JmsFields(), arguments));
    }

    /** A master of the previous release would only answer that it does not know the command. */
    private JmsFields submit(JmsCommand command, MessageRoute route) {
        JmsCalls.check(() -> RouteRules.checkLevel(features.isEnabled(FeatureLevel.V7)));
        return call(command, route.attributes());
    }

    private static MessageRoute parse(JmsMessageRoute route) {
        return JmsCalls.valid(() ->
                MessageRoute.parse(
                        route.name(), route.from(), route.to(), route.mode(), route.selector()));
    }
}
