package io.waystation.bridge.activemq;

import io.waystation.bridge.vendor.Classic;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.JmsSetting;
import io.waystation.wire.jms.MessageRoute;
import io.waystation.wire.jms.RouteRules;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Translates composite destinations and virtual topics into routes. Not thread-safe. */
final class VirtualDestinations {
    private static final String PREFIX = "Consumer.*.";
    private static final Target DEFAULT_TOPICS = Target.of(false, "VirtualTopic.>");

    private final Report report;
    private final Consumer<MessageRoute> selectorCheck;
    private List<MessageRoute> routes = List.of();

    VirtualDestinations(Element broker, Report report, Consumer<MessageRoute> selectorCheck) {
        this.selectorCheck = selectorCheck;
        this.report = report;
        // ActiveMQ has its default virtual topics only if no interceptor is configured. Unlike our
        // built-in route, theirs need no permission on the topic.
        if (broker.flag("useVirtualTopics", true) && !broker.sets("destinationInterceptors")) {
            add(
                    broker,
                    List.of(DEFAULT_TOPICS),
                    Map.of("", List.of(consumerQueues(PREFIX, ""))),
                    MessageRoute.COPY,
                    List.of());
        }
        for (Element list :
                broker.read(
                        "destinationInterceptors",
                        "virtualDestinationInterceptor",
                        "virtualDestinations")) {
            list.read("virtualTopic").forEach(this::addVirtualTopic);
            list.read("compositeQueue").forEach(each -> addComposite(each, true));
            list.read("compositeTopic").forEach(each -> addComposite(each, false));
        }
    }

    List<MessageRoute> routes() {
        return List.copyOf(routes);
    }

    private static String consumerQueues(String prefix, String postfix) {
        return AddressPattern.QUEUES + prefix + JmsSetting.NAME_PLACEHOLDER + postfix;
    }

    private void addVirtualTopic(Element topic) {
        String queues =
                consumerQueues(
                        topic.text("prefix").orElse(PREFIX), topic.text("postfix").orElse(""));
        List<Text> differences = new ArrayList<>();
        if (topic.flag("selectorAware", false)) {
            differences.add(
                    Text.of(
                            "ACTIVEMQ_SELECTOR_AWARE",
                            "A consumer queue also keeps the messages that no selector matches"));
        }
        List<Target> sources =
                topic.has("name")
                        ? Target.of(topic, "name", false, report)
                        : List.of(Target.of(false, ">"));
        if (!topic.unusableAttributes().isEmpty()) {
            report.unsupported(topic, UnreadParts.unusable(topic));
        } else if (!topic.children.isEmpty()) {
            report.unsupported(topic, UnreadParts.noEffect(topic.children.getFirst().name));
        } else {
            add(topic, sources, Map.of("", List.of(queues)), MessageRoute.COPY, differences);
        }
    }

    private void addComposite(Element composite, boolean isQueue) {
        Map<String, List<String>> bySelector = new LinkedHashMap<>();
        for (Element list : composite.read("forwardTo")) {
            for (Element each : list.children) {
                String selector = each.text("selector").orElse("").strip();
                List<Target> targets = targets(each, selector);
                if (targets.isEmpty()) {
                    // Without this target, a forwarded message could miss a consumer for good.
                    report.unsupported(
                            composite,
                            Text.of(
                                    "ACTIVEMQ_FORWARD",
                                    "No route is created, because the target in line {0} cannot be"
                                            + " imported",
                                    each.place().line()));
                    return;
                }
                List<String> all = bySelector.computeIfAbsent(selector, _ -> new ArrayList<>());
                targets.forEach(target -> all.add(target.toString()));
            }
        }
        boolean keepsUnmatched = composite.flag("sendWhenNotMatched", false);
        boolean forwards = composite.flag("forwardOnly", true) || keepsUnmatched;
        List<Target> sources = Target.of(composite, "name", isQueue, report);
        List<Text> differences = new ArrayList<>();
        if (forwards && !keepsUnmatched && !bySelector.containsKey("")) {
            differences.add(
                    Text.of(
                            "ACTIVEMQ_UNMATCHED",
                            "A message that goes to no target stays here, while ActiveMQ drops"
                                    + " it"));
        }
        if (isQueue && composite.raw("name").contains("DLQ")) {
            differences.add(
                    Text.of("ACTIVEMQ_ROUTED_DEAD_LETTERS", "Dead letters do not follow routes"));
        }
        add(
                composite,
                sources,
                bySelector,
                forwards ? MessageRoute.FORWARD : MessageRoute.COPY,
                differences);
    }

    /** Returns nothing unless the element and its selector can be imported whole. */
    private List<Target> targets(Element target, String selector) {
        target.read();
        List<Target> targets =
                switch (target.name) {
                    case "queue", "topic" -> Target.ofDestination(target, report);
                    case "filteredDestination" -> Target.of(target, report);
                    default -> List.of();
                };
        boolean isUsable = target.isUnderstood() && !(target.has("selector") && selector.isEmpty());
        return isUsable ? targets : List.of();
    }

    /** Adds a route for each source and selector: all of them, or none. */
    private void add(
            Element element,
            List<Target> sources,
            Map<String, List<String>> bySelector,
            String mode,
            List<Text> differences) {
        if (sources.isEmpty()) {
            return;
        }
        List<MessageRoute> all = new ArrayList<>(routes);
        try {
            for (Target source : sources) {
                bySelector.forEach((selector, targets) -> {
                    MessageRoute route =
                            MessageRoute.parse(
                                    freeName(source, element, all),
                                    source.toString(),
                                    targets,
                                    mode,
                                    selector);
                    RouteRules.check(all, route);
                    if (!selector.isEmpty()) {
                        selectorCheck.accept(route);
                    }
                    all.add(route);
                });
            }
        } catch (WireException e) {
            report.unsupported(element.place(), ClientErrors.text(e));
            return;
        } catch (ManagementException e) {
            if (e.reason() != Reason.INVALID) {
                throw e;
            }
            report.unsupported(element.place(), e.text());
            return;
        }
        List<String> names = all.stream().skip(routes.size()).map(MessageRoute::name).toList();
        routes = all;
        report.translated(
                element.place(),
                Text.of("ACTIVEMQ_ROUTES", "Routes: {0}", String.join(", ", names)),
                differences);
    }

    /**
     * The prefix keeps an import from replacing the routes that an operator has named. Bridges
     * learn from the name which copies ActiveMQ makes itself.
     */
    private static String freeName(Target source, Element element, List<MessageRoute> taken) {
        Set<String> names = taken.stream().map(MessageRoute::name).collect(Collectors.toSet());
        boolean isSelectorAware =
                element.name.equals("virtualTopic") && element.flag("selectorAware", false);
        String base =
                Classic.ROUTE_PREFIX
                        + source.names()
                        + (isSelectorAware ? Classic.SELECTOR_AWARE : "");
        String name = base;
        for (int number = 2; names.contains(name); number++) {
            name = base + "-" + number;
        }
        return name;
    }
}
