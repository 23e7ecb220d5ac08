package io.waystation.management.messaging.trace;

import io.waystation.client.GroupMessages;
import io.waystation.client.ReceivedMessage;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.messaging.trace.TraceResult.Gap;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.trace.TraceRecord;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Finds the messages that an id or key refers to, and traces them. Used for one request. */
final class TraceSearch {
    /** The most messages that are traced for one key. */
    static final int MESSAGES_MAX = 16;

    /**
     * After this time no further message is traced, which takes a topic with hundreds of groups.
     */
    private static final Duration TIME_MAX = Duration.ofSeconds(20);

    private final Masters masters;
    private final String topic;
    private final Map<String, Optional<Set<String>>> groupsByTopic = new HashMap<>();

    /**
     * A message to trace.
     *
     * @param stored a stored copy, or null if only the id is known
     */
    private record Candidate(String id, long atMs, @Nullable ReceivedMessage stored) {
        static Candidate of(ReceivedMessage message) {
            return new Candidate(message.id(), message.storedAtMs(), message);
        }
    }

    /**
     * Starts a search.
     *
     * @throws ManagementException NOT_FOUND if every master says that it does not have the topic
     */
    TraceSearch(Masters masters, String topic) {
        this.masters = masters;
        this.topic = topic;
        if (groupsOf(topic).isEmpty() && masters.unreachable().isEmpty()) {
            throw Rejection.UNKNOWN_TOPIC.exception(topic);
        }
    }

    /** Returns a topic's consumer groups, or empty if no master has the topic. */
    private Optional<Set<String>> groupsOf(String name) {
        return groupsByTopic.computeIfAbsent(
                name,
                _ -> {
                    List<List<String>> responses =
                            masters.askAll(master -> master.consumerGroups(name).stream().toList());
                    Set<String> groups = new TreeSet<>();
                    responses.forEach(groups::addAll);
                    return responses.isEmpty() ? Optional.empty() : Optional.of(groups);
                });
    }

    /** Traces the message with a producer-assigned or broker-assigned id. */
    TraceResult byId(String id) {
        Candidate candidate =
                masters.askAll(master -> Masters.newest(master, topic, id)).stream()
                        .filter(message -> message.id().equals(id))
                        .findFirst()
                        .or(() -> byBrokerId(id))
                        .map(Candidate::of)
                        .orElseGet(() -> new Candidate(id, 0, null));
        return trace(List.of(candidate));
    }

    private Optional<ReceivedMessage> byBrokerId(String id) {
        OffsetMessageId position;
        try {
            position = OffsetMessageId.decode(id);
        } catch (MessageFormatException notABrokerId) {
            return Optional.empty();
        }
        return masters.askAll(master -> master.at(position).stream().toList()).stream()
                .filter(message -> message.queue().topic().equals(topic))
                .findFirst();
    }

    /** Traces the newest messages with a key, including those that only a trace record shows. */
    TraceResult byKey(String key) {
        ClientReports reports = ClientReports.ofKey(topic, key);
        List<Candidate> found =
                new ArrayList<>(
                        masters.askAll(master -> {
                            readSends(master, key, reports);
                            return candidates(Masters.newest(master, topic, key), key);
                        }));
        for (TraceRecord send : reports.sends()) {
            // Only the send of a batch has several ids, and it has no keys.
            found.add(new Candidate(send.ids().getFirst(), send.timeMs(), null));
        }
        Map<String, Candidate> byId = new LinkedHashMap<>();
        found.stream()
                .filter(each -> Traces.isIndexable(each.id))
                .forEach(each -> byId.putIfAbsent(each.id, each));
        if (byId.size() > MESSAGES_MAX) {
            masters.note(Gap.Kind.MORE_MESSAGES.of(MESSAGES_MAX));
        }
        return trace(
                byId.values().stream()
                        .sorted(Comparator.comparingLong(Candidate::atMs).reversed())
                        .limit(MESSAGES_MAX)
                        .toList());
    }

    private void readSends(GroupMessages master, String key, ClientReports reports) {
        BooleanSupplier hasEnough = () -> reports.sends().size() > MESSAGES_MAX;
        if (!Masters.scan(master, Names.TRACE_TOPIC, key, reports::add, hasEnough)) {
            masters.note(Gap.Kind.MORE_MESSAGES.of(MESSAGES_MAX));
        }
    }

    private List<Candidate> candidates(List<ReceivedMessage> page, String key) {
        if (Masters.mayContinue(page)) {
            masters.note(Gap.Kind.MORE_MESSAGES.of(MESSAGES_MAX));
        }
        return page.stream()
                .filter(message -> message.keys().contains(key))
                .map(Candidate::of)
                .toList();
    }

    private TraceResult trace(List<Candidate> candidates) {
        List<MessageTrace> traces = new ArrayList<>();
        long startNs = System.nanoTime();
        for (Candidate candidate : candidates) {
            if (!traces.isEmpty() && System.nanoTime() - startNs > TIME_MAX.toNanos()) {
                masters.note(Gap.Kind.MORE_MESSAGES.of(traces.size()));
                break;
            }
            ReceivedMessage stored = candidate.stored;
            // A retry or dead letter is traced from the topic to which it was first sent.
            boolean isCopy = Names.isRetryTopic(topic) || Names.isDlqTopic(topic);
            String origin = isCopy && stored != null ? stored.topic() : topic;
            new TraceReader(masters, origin, groupsOf(origin).orElse(Set.of()))
                    .trace(candidate.id, stored)
                    .ifPresent(traces::add);
        }
        return new TraceResult(List.copyOf(traces), masters.gaps());
    }
}
