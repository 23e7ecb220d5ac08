package io.waystation.bridge.activemq;

import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports the elements and attributes that no translation has read. Stateless. */
final class UnreadParts {
    static final Text MANAGEMENT =
            Text.of(
                    "ACTIVEMQ_MANAGEMENT",
                    "Waystation has its own console, HTTP API and metrics, and read-only Jolokia"
                            + " instead of JMX");

    /** The attributes that tune or name what Waystation does in its own way. */
    private static final Set<String> INTERNAL =
            words(
                    """
                    brokerName brokerId dataDirectory dataDirectoryFile tmpDataDirectory persistent
                    useJmx useShutdownHook start startAsync schedulerSupport schedulerDirectory
                    populateJMSXUserID useAuthenticatedPrincipalForJMSXUserID enableStatistics
                    dedicatedTaskRunner restartAllowed systemExitOnShutdown cacheTempDestinations
                    offlineDurableSubscriberTaskSchedule splitSystemUsageForProducersConsumers
                    producerFlowControl memoryLimit cursorMemoryHighWaterMark storeUsageHighWaterMark
                    maxPageSize maxBrowsePageSize maxExpirePageSize expireMessagesPeriod useCache
                    optimizedDispatch lazyDispatch reduceMemoryFootprint strictOrderDispatch
                    enableAudit maxAuditDepth maxQueueAuditDepth maxProducersToAudit
                    blockedProducerWarningInterval persistJMSRedelivered enableStatusMonitor
                    concurrentSend transactedSend copyMessage local discoverLoginConfig
                    """);

    private UnreadParts() {}

    static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    static void report(Element element, Report report) {
        if (!element.isRead()) {
            counterpart(element.name)
                    .ifPresentOrElse(
                            text -> report.different(element.place(), text),
                            () -> report.unsupported(element, advice(element.name)));
            return;
        }
        Map<Boolean, List<String>> unread =
                element.unreadAttributes().stream()
                        .collect(Collectors.partitioningBy(INTERNAL::contains));
        unread.forEach((isInternal, names) -> {
            if (isInternal && !names.isEmpty()) {
                report.different(element.place(), notNeeded(String.join(", ", names)));
            } else if (!names.isEmpty()) {
                report.unsupported(element.place(), noEffect(String.join(", ", names)));
            }
        });
        if (!element.unusableAttributes().isEmpty()) {
            report.unsupported(element.place(), unusable(element));
        }
        element.children.forEach(child -> report(child, report));
    }

    static Text noEffect(String names) {
        return Text.of("ACTIVEMQ_NO_EFFECT", "These settings have no effect here: {0}", names);
    }

    static Text unusable(Element element) {
        return Text.of(
                "ACTIVEMQ_VALUE",
                "The value of {0} is malformed, encrypted or unknown. Give the values of"
                        + " placeholders in {1}",
                String.join(", ", element.unusableAttributes()),
                SpringFiles.PLACEHOLDERS);
    }

    private static Text notNeeded(String names) {
        return Text.of("ACTIVEMQ_NOT_NEEDED", "Waystation needs no counterpart of {0}", names);
    }

    private static Optional<Text> counterpart(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "persistenceAdapter", "persistenceFactory", "jobSchedulerStore" ->
                            Text.of(
                                    "ACTIVEMQ_STORE",
                                    "Waystation has its own store. Move the messages with bridges");
                    case "managementContext" -> MANAGEMENT;
                    case "statisticsBrokerPlugin" ->
                            Text.of(
                                    "ACTIVEMQ_STATISTICS",
                                    "OpenWire clients get the message counts of the destinations"
                                            + " that they may use, but no figures of memory or"
                                            + " subscriptions");
                    case "sslContext" ->
                            Text.of(
                                    "ACTIVEMQ_TLS",
                                    "The ports present the cluster's certificate, which clients"
                                            + " must trust");
                    case "storeUsage" ->
                            Text.of(
                                    "ACTIVEMQ_STORE_LIMIT",
                                    "A destination is full at the bytesMax of its policy, and a"
                                            + " full disk refuses sends");
                    case "memoryUsage",
                            "tempUsage",
                            "jobSchedulerUsage",
                            "tempDataStore",
                            "ioExceptionHandler",
                            "shutdownHooks",
                            "description",
                            "pendingQueuePolicy",
                            "pendingSubscriberPolicy",
                            "pendingDurableSubscriberPolicy",
                            "messageGroupMapFactory",
                            "runtimeConfigurationPlugin" ->
                            notNeeded(name);
                    default -> null;
                });
    }

    private static Text advice(String name) {
        return switch (name) {
            case "bean" -> Text.of("ACTIVEMQ_BEAN", "Waystation runs no Spring beans");
            case "networkConnectors" ->
                    Text.of(
                            "ACTIVEMQ_NETWORK",
                            "There are no networks of brokers. Every node of a cluster serves all"
                                    + " destinations");
            case "redeliveryPlugin" ->
                    Text.of(
                            "ACTIVEMQ_REDELIVERY",
                            "A message that a client gives up becomes a dead letter. Let the client"
                                + " redeliver without a limit, and set deliveriesMax in a policy");
            default ->
                    Text.of("ACTIVEMQ_ELEMENT", "This element is unknown, or has no counterpart");
        };
    }
}
