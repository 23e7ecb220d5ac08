package io.waystation.bridge.activemq;

import io.waystation.management.ClientErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsSetting;
import io.waystation.wire.jms.PolicyRules;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates the policy map. ActiveMQ applies one entry to a destination, while Waystation looks up
 * each setting separately, so every policy states all settings. Not thread-safe.
 */
final class PolicyEntries {
    private static final String SHARED_QUEUE = "ActiveMQ.DLQ";

    /** ActiveMQ blocks a producer for ever; this is the longest time that a policy allows. */
    private static final long BLOCK_MS_MAX = 86_400_000;

    private final Report report;
    private final Map<Target, Map<String, Object>> policies = new LinkedHashMap<>();
    private final long blockMs;
    private final boolean purgesDestinations;
    private final long subscriptionExpiryMs;

    PolicyEntries(Element broker, Report report) {
        this.report = report;
        long timeoutMs = BLOCK_MS_MAX;
        for (Element usage : broker.read("systemUsage", "systemUsage")) {
            timeoutMs = blockMs(usage, timeoutMs);
            report.takenOver(usage.place(), Text.plain("blockTimeoutMs=" + timeoutMs));
        }
        blockMs = timeoutMs;
        purgesDestinations = broker.number("schedulePeriodForDestinationPurge", 0) > 0;
        subscriptionExpiryMs = Math.max(0, broker.number("offlineDurableSubscriberTimeout", 0));
        for (Element map : broker.read("destinationPolicy", "policyMap")) {
            map.read("policyEntries", "policyEntry")
                    .forEach(entry -> add(entry, Target.of(entry, report)));
            map.read("defaultEntry", "policyEntry").forEach(entry -> add(entry, uncovered()));
        }
        Element defaults = new Element("", 0, "", Map.of());
        uncovered().forEach(all -> policies.put(all, settings(defaults, all, new ArrayList<>())));
        report.takenOver(
                broker.place(),
                Text.of(
                        "ACTIVEMQ_DEFAULTS",
                        "The policies queue://> and topic://> give all destinations of the cluster"
                                + " ActiveMQ's defaults"));
        report.different(
                broker.place(),
                Text.of(
                        "ACTIVEMQ_DEAD_LETTERS",
                        "Non-persistent messages become dead letters too, and AMQP and STOMP"
                                + " messages do so after 10 deliveries"));
    }

    /** Returns the entries of the definitions file. */
    List<Map<String, Object>> definitions() {
        List<Map<String, Object>> entries = new ArrayList<>();
        policies.forEach((target, settings) -> {
            entries.add(new LinkedHashMap<>(Map.of("pattern", target.toString())));
            entries.getLast().putAll(settings);
        });
        return entries;
    }

    private List<Target> uncovered() {
        return Target.ALL.stream().filter(all -> !policies.containsKey(all)).toList();
    }

    private void add(Element entry, List<Target> targets) {
        List<Text> differences = new ArrayList<>();
        Map<Target, Map<String, Object>> added = new LinkedHashMap<>();
        for (Target target : targets) {
            Map<String, Object> settings = settings(entry, target, differences);
            try {
                PolicyRules.parse(target.toString(), settings);
            } catch (WireException e) {
                report.unsupported(entry, ClientErrors.text(e));
                return;
            }
            added.put(target, settings);
            policies.keySet().forEach(other -> overlap(other, target).ifPresent(differences::add));
        }
        if (policies.size() + added.size() + Target.ALL.size() > PolicyRules.POLICIES_MAX) {
            report.unsupported(
                    entry,
                    Text.of("ACTIVEMQ_POLICY_COUNT", "The cluster has no room for more policies"));
        } else if (!added.isEmpty()) {
            added.forEach(policies::putIfAbsent);
            report.translated(entry.place(), Text.join(", ", targets), differences);
        }
    }

    /** Between entries of which neither is narrower, ActiveMQ's choice follows no useful rule. */
    private static Optional<Text> overlap(Target earlier, Target later) {
        if (earlier.covers(later) != later.covers(earlier)) {
            return Optional.empty();
        }
        return earlier.intersection(later)
                .map(both ->
                        Text.of(
                                "ACTIVEMQ_POLICY_OVERLAP",
                                "Two entries match {0}. Waystation applies the first one for {1},"
                                        + " and ActiveMQ may choose the other",
                                both,
                                earlier.names().compareTo(later.names()) <= 0 ? earlier : later));
    }

    private Map<String, Object> settings(Element entry, Target target, List<Text> differences) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put(
                JmsSetting.MESSAGE_ORDER.key(),
                entry.flag("prioritizedMessages", false)
                        ? JmsSetting.PRIORITY
                        : JmsSetting.ARRIVAL);
        addDeadLetters(entry, target.isQueue(), settings, differences);
        settings.put(JmsSetting.BLOCK_TIMEOUT_MS.key(), blockMs(entry, blockMs));
        settings.put(JmsSetting.BACKOFF_INITIAL_MS.key(), 0);
        // ActiveMQ also accepts its former, misspelt name.
        long idleMs =
                entry.number(
                        "inactiveTimeoutBeforeGC", entry.number("inactiveTimoutBeforeGC", 60_000));
        boolean isDeleted = entry.flag("gcInactiveDestinations", false) && purgesDestinations;
        settings.put(JmsSetting.AUTO_DELETE_MS.key(), isDeleted ? Math.max(1, idleMs) : 0);
        if (!target.isQueue()) {
            boolean drops = limitsPendingMessages(entry);
            settings.put(
                    JmsSetting.SLOW_SUBSCRIBER.key(),
                    drops ? JmsSetting.DROP_OLDEST : JmsSetting.REFUSE);
            settings.put(JmsSetting.SUBSCRIPTION_EXPIRY_MS.key(), subscriptionExpiryMs);
            if (drops) {
                differences.add(
                        Text.of(
                                "ACTIVEMQ_PENDING_LIMIT",
                                "A slow non-durable subscriber loses its oldest messages only at"
                                        + " the policy's bytesMax, not at ActiveMQ's limit"));
            }
        }
        return settings;
    }

    private static long blockMs(Element element, long inheritedMs) {
        long timeoutMs = element.number("sendFailIfNoSpaceAfterTimeout", 0);
        long waitMs = timeoutMs > 0 ? Math.min(timeoutMs, BLOCK_MS_MAX) : inheritedMs;
        return element.flag("sendFailIfNoSpace", false) ? 0 : waitMs;
    }

    private static boolean limitsPendingMessages(Element entry) {
        String property = "pendingMessageLimitStrategy";
        return entry.read(property, "constantPendingMessageLimitStrategy").stream()
                        .anyMatch(constant -> constant.number("limit", -1) >= 0)
                || entry.read(property, "prefetchRatePendingMessageLimitStrategy").stream()
                        .anyMatch(rate -> !rate.take("multiplier").startsWith("-"));
    }

    private static void addDeadLetters(
            Element entry, boolean isQueue, Map<String, Object> settings, List<Text> differences) {
        String property = "deadLetterStrategy";
        String queue = SHARED_QUEUE;
        Element strategy = new Element("", 0, "", Map.of());
        for (Element shared : entry.read(property, "sharedDeadLetterStrategy")) {
            strategy = shared;
            queue = sharedQueue(shared);
        }
        for (Element individual : entry.read(property, "individualDeadLetterStrategy")) {
            strategy = individual;
            queue = template(individual, isQueue, differences);
        }
        boolean discards = !entry.read(property, "discarding").isEmpty();
        if (discards) {
            differences.add(
                    Text.of("ACTIVEMQ_DISCARDING", "Dead letters are kept in {0}", SHARED_QUEUE));
        }
        boolean keepsExpired = strategy.flag("processExpired", true) && !discards;
        settings.put(JmsSetting.DEAD_LETTER_QUEUE.key(), queue);
        settings.put(JmsSetting.EXPIRY_QUEUE.key(), keepsExpired ? queue : "");
        settings.put(
                JmsSetting.EXPIRED_NON_PERSISTENT.key(),
                strategy.flag("processNonPersistent", false)
                        ? JmsSetting.KEEP
                        : JmsSetting.DISCARD);
    }

    private static String sharedQueue(Element strategy) {
        for (Element queue : strategy.read("deadLetterQueue", "queue")) {
            Optional<String> name = queue.text("name");
            return queue.text("physicalName").or(() -> name).orElse(SHARED_QUEUE).strip();
        }
        return SHARED_QUEUE;
    }

    private static String template(Element strategy, boolean isQueue, List<Text> differences) {
        String kind = isQueue ? "Queue" : "Topic";
        String own = kind.toLowerCase(Locale.ROOT);
        String template =
                strategy.text(own + "Prefix").orElse(SHARED_QUEUE + "." + kind + ".")
                        + JmsSetting.NAME_PLACEHOLDER
                        + strategy.text(own + "Suffix").orElse("");
        if (!strategy.flag("useQueueFor" + kind + "Messages", true)) {
            differences.add(
                    Text.of("ACTIVEMQ_DEAD_LETTER_TOPIC", "{0} is a queue, not a topic", template));
        }
        // The attributes for the other kind have no effect in ActiveMQ either.
        Stream.of("queuePrefix", "queueSuffix", "useQueueForQueueMessages").forEach(strategy::take);
        Stream.of("topicPrefix", "topicSuffix", "useQueueForTopicMessages").forEach(strategy::take);
        return template;
    }
}
