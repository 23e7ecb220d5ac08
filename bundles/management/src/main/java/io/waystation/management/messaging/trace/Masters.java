package io.waystation.management.messaging.trace;

import io.waystation.client.Admin;
import io.waystation.client.GroupMessages;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.WaystationException;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.trace.TraceResult.Gap;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.MessageQueue;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The masters that one trace request reads, and the gaps in what they returned. A master that has
 * failed once is not asked again, so that it costs one timeout. Thread-safe.
 */
final class Masters {
    private static final Logger LOG = LoggerFactory.getLogger(Masters.class);

    /** The most messages that a broker returns for one index query. */
    private static final int PAGE_MESSAGES = 64;

    private static final int PAGE_BYTES = 8 << 20;
    private static final int PAGES_MAX = 16;

    private final Map<String, GroupMessages> masters = new TreeMap<>();
    private final Set<Gap> gaps = ConcurrentHashMap.newKeySet();
    private final Set<String> topics;

    /** The offsets that were read, by broker group, consumer group and topic. */
    private final Map<List<String>, Map<MessageQueue, ConsumeOffset>> offsets =
            new ConcurrentHashMap<>();

    /** Finds the masters. */
    Masters(Admin admin) {
        topics = new HashSet<>(admin.topics());
        for (BrokerData group : admin.brokerGroups().routes().values()) {
            admin.messagesOf(group)
                    .ifPresentOrElse(
                            master -> masters.put(group.brokerName(), master),
                            () -> note(Gap.Kind.UNREACHABLE.of(group.brokerName())));
        }
    }

    Set<String> names() {
        return masters.keySet();
    }

    /** Returns the response of a broker group's master, or empty if it fails or failed before. */
    <T> Optional<T> ask(String brokerGroup, Function<GroupMessages, T> request) {
        GroupMessages master = masters.get(brokerGroup);
        Gap unreachable = Gap.Kind.UNREACHABLE.of(brokerGroup);
        if (master == null || gaps.contains(unreachable)) {
            return Optional.empty();
        }
        try {
            return Optional.of(request.apply(master));
        } catch (WaystationException e) {
            LOG.debug("Failed to read a trace from {}: {}", brokerGroup, e.toString());
            note(unreachable);
            return Optional.empty();
        }
    }

    /** Returns whether any broker group has a topic, which saves asking for most retry topics. */
    boolean hasTopic(String topic) {
        return topics.contains(topic);
    }

    /** Returns a consumer group's committed offset, if it is known. */
    Optional<Long> committedOffset(String group, MessageQueue queue) {
        List<String> key = List.of(queue.brokerName(), group, queue.topic());
        Map<MessageQueue, ConsumeOffset> progress = offsets.get(key);
        if (progress == null) {
            progress =
                    ask(queue.brokerName(), master -> master.progress(group, queue.topic()))
                            .orElse(Map.of());
            offsets.put(key, progress);
        }
        return Optional.ofNullable(progress.get(queue)).map(ConsumeOffset::consumerOffset);
    }

    /** Asks all masters concurrently, and joins their responses. */
    <T> List<T> askAll(Function<GroupMessages, List<T>> request) {
        return Requests.map(names(), name -> ask(name, request)).stream()
                .flatMap(Optional::stream)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the newest messages that have a key or id, in one response. */
    static List<ReceivedMessage> newest(GroupMessages master, String topic, String key) {
        return master.find(topic, key, PAGE_MESSAGES, Long.MAX_VALUE);
    }

    /**
     * Returns whether older matches may follow a response. Hash collisions and the size limit can
     * make a response shorter than its maximum even then.
     */
    static boolean mayContinue(List<ReceivedMessage> page) {
        return page.size() >= PAGE_MESSAGES / 2
                || page.stream().mapToLong(ReceivedMessage::storedBodyLength).sum()
                        >= PAGE_BYTES / 4;
    }

    /** Visits all messages of a topic that are indexed under a message id, newest first. */
    void scan(GroupMessages master, String topic, String id, Consumer<ReceivedMessage> visitor) {
        if (!scan(master, topic, id, visitor, () -> false)) {
            note(Gap.Kind.MORE_EVENTS.of(id));
        }
    }

    /**
     * Visits the messages of a topic that are indexed under a key, newest first.
     *
     * @param hasEnough is asked after each response, and ends the scan
     * @return false if messages may have been left out
     */
    static boolean scan(
            GroupMessages master,
            String topic,
            String key,
            Consumer<ReceivedMessage> visitor,
            BooleanSupplier hasEnough) {
        Set<String> seen = new HashSet<>();
        long untilMs = Long.MAX_VALUE;
        boolean isComplete = true;
        for (int pages = 0; pages < PAGES_MAX && !hasEnough.getAsBoolean(); pages++) {
            List<ReceivedMessage> page = master.find(topic, key, PAGE_MESSAGES, untilMs);
            int seenBefore = seen.size();
            page.stream().filter(each -> seen.add(each.brokerMessageId())).forEach(visitor);
            if (!mayContinue(page)) {
                return isComplete;
            }
            // The next page repeats the oldest millisecond, of which more messages may remain.
            untilMs = page.stream().mapToLong(ReceivedMessage::storedAtMs).min().orElseThrow();
            if (seen.size() == seenBefore) {
                untilMs--;
                isComplete &= page.size() < PAGE_MESSAGES;
            }
        }
        return false;
    }

    /** Returns a value for each stored copy of the message with a producer-assigned id. */
    <T> List<T> copies(
            GroupMessages master, String topic, String id, Function<ReceivedMessage, T> value) {
        List<T> found = new ArrayList<>();
        scan(
                master,
                topic,
                id,
                message -> {
                    // The index also lists messages that have this id as a key.
                    if (message.id().equals(id)) {
                        found.add(value.apply(message));
                    }
                });
        return found;
    }

    void note(Gap gap) {
        gaps.add(gap);
        if (gap.kind() == Gap.Kind.UNREACHABLE) {
            Omissions.add(gap.subject());
        }
    }

    List<Gap> gaps() {
        return gaps.stream()
                .sorted(Comparator.comparing(Gap::kind).thenComparing(Gap::subject))
                .toList();
    }

    Optional<Gap> unreachable() {
        return gaps().stream().filter(gap -> gap.kind() == Gap.Kind.UNREACHABLE).findFirst();
    }
}
