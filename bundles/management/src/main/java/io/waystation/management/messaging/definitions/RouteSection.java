package io.waystation.management.messaging.definitions;

import io.waystation.management.Rejection;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.messaging.jms.JmsMessageRoute;
import io.waystation.management.messaging.jms.JmsMessageRoutes;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.MessageRoute;
import io.waystation.wire.jms.RouteRules;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The routes between JMS destinations. An entry replaces the whole route of its name. */
final class RouteSection implements Section {
    private static final String FROM = "from";
    private static final String TO = "to";
    private static final String MODE = "mode";
    private static final String SELECTOR = "selector";

    private final JmsMessageRoutes routes;
    private final JmsManagement jms;

    /** The routes as they will be after the entries so far. */
    private final Map<String, MessageRoute> planned = new TreeMap<>();

    /** The routes as they are after the steps that have run. */
    private final Map<String, MessageRoute> saved = new HashMap<>();

    RouteSection(JmsMessageRoutes routes, JmsManagement jms, boolean isJmsInUse) {
        this.routes = routes;
        this.jms = jms;
        if (isJmsInUse) {
            routes.saved().forEach(route -> planned.put(route.name(), route));
        }
        saved.putAll(planned);
    }

    @Override
    public Stream<Map<String, Object>> export() {
        return planned.values().stream().map(route -> Section.named(route.name(), settings(route)));
    }

    private static Map<String, Object> settings(MessageRoute route) {
        JmsMessageRoute written = JmsMessageRoute.of(route);
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put(FROM, written.from());
        settings.put(TO, written.to());
        settings.put(MODE, written.mode());
        if (!written.selector().isEmpty()) {
            settings.put(SELECTOR, written.selector());
        }
        return settings;
    }

    @Override
    public Step plan(Fields entry) {
        entry.allowOnly(List.of(NAME, FROM, TO, MODE, SELECTOR));
        String name = entry.text(NAME);
        String from = entry.text(FROM);
        List<String> to = entry.texts(TO);
        String mode = entry.text(MODE);
        String selector = entry.text(SELECTOR, "");
        MessageRoute route = MessageRoute.parse(name, from, to, mode, selector);
        MessageRoute seen = planned.get(name);
        Text note = Text.EMPTY;
        if (!route.equals(seen)) {
            check(entry, route);
            planned.put(name, route);
            note =
                    Text.of(
                            "ROUTE_GRANTS_ACCESS",
                            "The route lets the senders of its source reach its targets, and their"
                                    + " consumers read its source");
        }
        return new Step(
                name,
                seen == null ? null : settings(seen),
                settings(route),
                note,
                () -> save(route));
    }

    private void save(MessageRoute route) {
        routes.put(JmsMessageRoute.of(route), saved::values);
        saved.put(route.name(), route);
    }

    private void check(Fields entry, MessageRoute route) {
        if (!jms.mayLink()) {
            throw Rejection.ROUTE_RESTRICTED.exception();
        }
        RouteRules.check(planned.values(), route);
        entry.check(SELECTOR, () -> routes.check(route));
    }
}
