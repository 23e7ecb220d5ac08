package io.waystation.bridge.activemq;

import io.waystation.management.messaging.definitions.Definitions;
import io.waystation.management.messaging.jms.JmsMessageRoute;
import io.waystation.management.security.acl.ClientUser;
import io.waystation.management.security.acl.NewClientUser;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.MessageRoute;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An ActiveMQ configuration in Waystation's terms.
 *
 * @param definitions the definitions file, which has no secret keys
 * @param isRestricted whether ActiveMQ may refuse some clients
 * @param risks the ways in which clients would gain access
 */
record Installation(
        String definitions,
        List<NewClientUser> users,
        boolean isRestricted,
        List<MessageRoute> routes,
        List<String> plugins,
        List<Assessment.Item> items,
        List<Text> risks) {

    /**
     * Translates the files, and changes nothing.
     *
     * @param given at least one file, by its name without a directory
     * @param existing the cluster's client users
     * @param selectorCheck throws INVALID if the broker would refuse a route's selector
     * @throws ManagementException INVALID if a file is malformed
     */
    static Installation read(
            Map<String, byte[]> given,
            List<ClientUser> existing,
            Consumer<MessageRoute> selectorCheck) {
        GivenFiles files = new GivenFiles(given);
        Report report = new Report();
        SpringFiles spring = new SpringFiles(files, report);
        Element broker = spring.broker();
        PolicyEntries policies = new PolicyEntries(broker, report);
        Set<Target> declared = destinations(broker, report);
        List<MessageRoute> routes = new VirtualDestinations(broker, report, selectorCheck).routes();
        Connectors connectors = new Connectors(broker, report);
        Map<String, ClientUser> byName =
                existing.stream().collect(Collectors.toMap(ClientUser::accessKey, user -> user));
        Security security = new Security(broker, files, declared, byName, report);
        spring.roots().forEach(root -> UnreadParts.report(root, report));
        for (String name : files.unused()) {
            report.different(
                    new Place(name, 0, ""),
                    Text.of("ACTIVEMQ_FILE_UNUSED", "The import does not use this file"));
        }
        Map<String, List<Map<String, Object>>> sections = new LinkedHashMap<>();
        sections.put("jmsPolicies", policies.definitions());
        sections.put("jmsQueues", named(declared, true));
        sections.put("jmsTopics", named(declared, false));
        sections.put(
                "jmsRoutes",
                routes.stream().map(JmsMessageRoute::of).map(Installation::route).toList());
        sections.put(
                "permissions", security.users().stream().map(Installation::permissions).toList());
        return new Installation(
                Definitions.format(sections),
                security.users(),
                security.isRestricted(),
                routes,
                connectors.plugins(),
                report.items(files.main()),
                report.risks());
    }

    private static Set<Target> destinations(Element broker, Report report) {
        Set<Target> declared = new LinkedHashSet<>();
        for (String kind : List.of("queue", "topic")) {
            for (Element destination : broker.read("destinations", kind)) {
                List<Target> targets = Target.ofDestination(destination, report);
                if (targets.stream().anyMatch(Target::hasWildcard)) {
                    report.unsupported(
                            destination,
                            Text.of("ACTIVEMQ_WILDCARD", "A destination cannot have a wildcard"));
                } else if (!targets.isEmpty()) {
                    declared.addAll(targets);
                    report.takenOver(destination.place(), Text.EMPTY);
                }
            }
        }
        return declared;
    }

    private static List<Map<String, Object>> named(Set<Target> declared, boolean isQueue) {
        return declared.stream()
                .filter(target -> target.isQueue() == isQueue)
                .map(target -> Map.<String, Object>of("name", target.names().text()))
                .toList();
    }

    private static Map<String, Object> route(JmsMessageRoute route) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("name", route.name());
        entry.put("from", route.from());
        entry.put("to", route.to());
        entry.put("mode", route.mode());
        if (!route.selector().isEmpty()) {
            entry.put("selector", route.selector());
        }
        return entry;
    }

    private static Map<String, Object> permissions(NewClientUser imported) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("accessKey", imported.user().accessKey());
        entry.put("queues", imported.user().queues());
        entry.put("jmsTopics", imported.user().jmsTopics());
        return entry;
    }
}
