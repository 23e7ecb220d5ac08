package io.waystation.management.messaging.trace;

import io.waystation.client.ReceivedMessage;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.trace.OutcomeRule.Offset;
import io.waystation.management.messaging.trace.TraceEvent.Kind;
import io.waystation.management.messaging.trace.TraceResult.Gap;
import io.waystation.wire.message.Names;
import io.waystation.wire.trace.SubscriptionMatch;
import io.waystation.wire.trace.TraceRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Assembles the traces of a topic's messages. Every request is an index lookup, so the time depends
 * on the number of consumer groups and broker groups, not on the number of messages.
 */
final class TraceReader {
    static final int GROUPS_MAX = 1_000;

    private final Masters masters;
    private final String topic;
    private final Set<String> topicGroups;

    /** The timeline and state of one consumer group. */
    private record GroupTrace(GroupOutcome outcome, List<TraceEvent> events) {}

    /**
     * Creates a reader.
     *
     * @param topicGroups the consumer groups that subscribe to the topic or have offsets in it
     */
    TraceReader(Masters masters, String topic, Set<String> topicGroups) {
        this.masters = masters;
        this.topic = topic;
        this.topicGroups = topicGroups;
    }

    /**
     * Returns a message's trace, or empty if nothing shows that it was sent to this topic.
     *
     * @param known the message, if it is already at hand; the index lacks one without a
     *     producer-assigned id
     */
    Optional<MessageTrace> trace(String id, @Nullable ReceivedMessage known) {
        // Only one message is kept, because each copy has the whole body.
        Originals originals = new Originals();
        List<TraceEvent> events =
                new ArrayList<>(
                        masters.askAll(
                                master -> masters.copies(master, topic, id, originals::add)));
        if (events.isEmpty() && known != null && known.queue().topic().equals(topic)) {
            events.add(originals.add(known));
        }
        ReceivedMessage stored = originals.oldest();
        ClientReports reports = reports(id);
        List<TraceRecord> sends = reports.sends();
        // Retention may have deleted the message, but not yet its dead letter.
        ReceivedMessage sample = stored == null ? known : stored;
        if (sample == null && sends.isEmpty()) {
            return Optional.empty();
        }
        if (sample != null && sends.isEmpty()) {
            events.add(untracedSend(sample));
        }
        List<TraceEvent> reported = reports.events();
        reported.stream().filter(event -> event.kind() != Kind.DELIVERY).forEach(events::add);
        List<GroupTrace> groups = groups(id, stored, reported);
        groups.forEach(group -> events.addAll(group.events));
        events.sort(TraceEvent.ORDER);
        return Optional.of(
                new MessageTrace(
                        topic,
                        id,
                        sample == null ? "" : Objects.requireNonNullElse(sample.tag(), ""),
                        sample == null ? sends.getFirst().keys() : sample.keys(),
                        stored != null,
                        !sends.isEmpty(),
                        groups.stream().map(GroupTrace::outcome).toList(),
                        List.copyOf(events)));
    }

    /** Keeps the oldest of a message's stored copies. Thread-safe. */
    private static final class Originals {
        private @Nullable ReceivedMessage oldest;

        synchronized TraceEvent add(ReceivedMessage copy) {
            if (oldest == null || copy.storedAtMs() <= oldest.storedAtMs()) {
                oldest = copy;
            }
            return TraceEvent.ofCopy(Kind.STORE, "", copy);
        }

        synchronized @Nullable ReceivedMessage oldest() {
            return oldest;
        }
    }

    private static TraceEvent untracedSend(ReceivedMessage message) {
        return TraceEvent.ofClient(
                message.bornAtMs(),
                Kind.SEND,
                "",
                TraceEvent.sender(message),
                0,
                -1,
                TraceEvent.Result.NOT_TRACED);
    }

    /** Reads a message's trace records, which clients send to any broker group. */
    private ClientReports reports(String id) {
        ClientReports reports = ClientReports.ofId(topic, id);
        var _ =
                masters.askAll(master -> {
                    masters.scan(master, Names.TRACE_TOPIC, id, reports::add);
                    return List.of();
                });
        if (reports.hasUnreadable()) {
            masters.note(Gap.Kind.UNREADABLE.of(id));
        }
        if (reports.isTruncated()) {
            masters.note(Gap.Kind.MORE_EVENTS.of(id));
        }
        return reports;
    }

    private List<GroupTrace> groups(
            String id, @Nullable ReceivedMessage stored, List<TraceEvent> reported) {
        Map<String, List<TraceEvent>> deliveries = new HashMap<>();
        for (TraceEvent event : reported) {
            if (event.kind() == Kind.DELIVERY) {
                String group = Namespaces.resolve(event.group(), topic, topicGroups);
                deliveries.computeIfAbsent(group, _ -> new ArrayList<>()).add(event.inGroup(group));
            }
        }
        Map<String, SubscriptionMatch> subscriptions = subscriptions(stored);
        return Requests.map(
                examinedGroups(deliveries.keySet()),
                group -> {
                    List<TraceEvent> events = new ArrayList<>(copies(group, id, stored));
                    events.addAll(deliveries.getOrDefault(group, List.of()));
                    events.sort(TraceEvent.ORDER);
                    Offset offset = stored == null ? Offset.UNKNOWN : offset(group, stored);
                    return new GroupTrace(
                            OutcomeRule.of(group, events, subscriptions.get(group), offset),
                            events);
                });
    }

    /** Returns the groups to examine, preferring those that have reported a delivery. */
    private SortedSet<String> examinedGroups(Set<String> reporting) {
        List<String> all =
                Stream.concat(
                                reporting.stream()
                                        .sorted(
                                                Comparator.comparing(
                                                        group -> !topicGroups.contains(group))),
                                topicGroups.stream())
                        .distinct()
                        .filter(group -> !group.equals(Cluster.CONSOLE_GROUP))
                        .toList();
        if (all.size() > GROUPS_MAX) {
            masters.note(Gap.Kind.MORE_GROUPS.of(GROUPS_MAX));
        }
        return new TreeSet<>(all.subList(0, Math.min(all.size(), GROUPS_MAX)));
    }

    private Map<String, SubscriptionMatch> subscriptions(@Nullable ReceivedMessage stored) {
        Map<String, SubscriptionMatch> byGroup = new HashMap<>();
        if (stored != null) {
            masters.ask(stored.queue().brokerName(), master -> master.subscriptions(stored))
                    .orElse(List.of())
                    .forEach(match -> byGroup.put(match.group(), match));
        }
        return byGroup;
    }

    private Offset offset(String group, ReceivedMessage stored) {
        return masters.committedOffset(group, stored.queue())
                .map(committed -> committed > stored.offset() ? Offset.BEYOND : Offset.BEFORE)
                .orElse(Offset.UNKNOWN);
    }

    /** Returns the retries and dead letters that brokers have stored for a consumer group. */
    private List<TraceEvent> copies(String group, String id, @Nullable ReceivedMessage stored) {
        List<TraceEvent> events = new ArrayList<>();
        for (String brokerGroup : masters.names()) {
            // A client may send a retry or dead letter to any broker group, but POP retries stay
            // with the message.
            boolean mayHavePopRetries =
                    stored == null || stored.queue().brokerName().equals(brokerGroup);
            for (String copyTopic : copyTopics(group, mayHavePopRetries)) {
                Kind kind = Names.isDlqTopic(copyTopic) ? Kind.DEAD_LETTER : Kind.RETRY;
                masters.ask(
                                brokerGroup,
                                master ->
                                        masters.copies(
                                                master,
                                                copyTopic,
                                                id,
                                                copy -> TraceEvent.ofCopy(kind, group, copy)))
                        .ifPresent(events::addAll);
            }
        }
        return events;
    }

    private List<String> copyTopics(String group, boolean withPopRetries) {
        List<String> topics =
                new ArrayList<>(List.of(Names.retryTopic(group), Names.dlqTopic(group)));
        if (withPopRetries) {
            topics.add(Names.retryTopic(group + "+" + topic));
            // The POP retry topic with "_" can be another group's ordinary retry topic.
            if (!topicGroups.contains(group + "_" + topic)) {
                topics.add(Names.retryTopic(group + "_" + topic));
            }
        }
        return topics.stream().filter(masters::hasTopic).toList();
    }
}
