package io.waystation.client;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.message.Names;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The unread messages that a change would delete, hide or skip. A message is unread until every
 * consumer group of its topic has consumed it, and if the topic has no such group or a broadcasting
 * one. Immutable; the methods that take an {@link Admin} block.
 */
public final class UnreadMessages {
    public static final UnreadMessages NONE = of("", 0);

    private static final int NAMED_MAX = 10;

    private final Set<String> places;
    private final long messages;
    private final Map<String, Long> byGroup;

    private UnreadMessages(Set<String> places, long messages, Map<String, Long> byGroup) {
        this.places = messages == 0 ? Collections.emptySet() : places;
        this.messages = messages;
        this.byGroup = messages == 0 ? Collections.emptyMap() : byGroup;
    }

    /**
     * Returns the messages of a topic or another place.
     *
     * @param messages their number; negative if it is unknown
     */
    public static UnreadMessages of(String place, long messages) {
        return new UnreadMessages(Collections.singleton(place), messages, Collections.emptyMap());
    }

    /** Returns the messages of a topic that one consumer group has not read. */
    public static UnreadMessages of(String topic, String group, long messages) {
        return new UnreadMessages(
                Collections.singleton(topic), messages, Collections.singletonMap(group, messages));
    }

    /** Counts the messages in some queues of a topic. */
    public static UnreadMessages inQueues(
            Admin admin, String topic, Predicate<MessageQueue> isAffected) {
        Map<MessageQueue, Long> stored = new HashMap<>();
        Admin.orIfAbsent(
                        () -> admin.topicStats(topic),
                        Collections.<MessageQueue, TopicOffset>emptyMap())
                .forEach((queue, offsets) -> {
                    if (offsets.messageCount() > 0 && isAffected.test(queue)) {
                        stored.put(queue, offsets.messageCount());
                    }
                });
        if (stored.isEmpty()) {
            return NONE;
        }
        Map<MessageQueue, Long> largest = new HashMap<>();
        Map<String, Long> byGroup = new TreeMap<>();
        for (String group : admin.consumerGroups(topic)) {
            Map<MessageQueue, ConsumeOffset> progress = admin.progress(group);
            stored.forEach((queue, all) -> {
                ConsumeOffset offset = progress.get(queue);
                long lag = offset == null || offset.lag() < 0 ? all : offset.lag();
                largest.merge(queue, lag, Math::max);
                byGroup.merge(group, lag, Long::sum);
            });
        }
        long messages =
                (byGroup.isEmpty() ? stored : largest).values().stream().reduce(0L, Long::sum);
        return new UnreadMessages(Collections.singleton(topic), messages, byGroup);
    }

    /** Counts what some broker groups lose with a topic, including its POP retries. */
    public static UnreadMessages ofTopic(Admin admin, String topic, Collection<GroupTopics> hosts) {
        // Count in the order in which messages move, so that none is missed.
        UnreadMessages unread = waiting(topic, hosts);
        Set<String> names = hosts.stream().map(GroupTopics::name).collect(Collectors.toSet());
        UnreadMessages queued = inQueues(admin, topic, queue -> names.contains(queue.brokerName()));
        long unimported = 0;
        for (GroupTopics host : hosts) {
            unimported += host.unimported(topic);
        }
        // A JMS link is one more reader of the same messages.
        unread = unread.plus(queued).plus(of(topic, Math.max(0, unimported - queued.messages)));
        return unread.plus(popRetries(admin, topic, hosts));
    }

    /** Counts the POP retries of a topic's consumer groups, which are read through that topic. */
    static UnreadMessages popRetries(Admin admin, String topic, Collection<GroupTopics> hosts) {
        UnreadMessages unread = NONE;
        for (String group : admin.consumerGroups(topic)) {
            unread = unread.plus(popRetries(topic, group, hosts));
        }
        return unread;
    }

    /** Counts what a consumer group has yet to read, including its retries. */
    public static UnreadMessages ofGroup(Admin admin, String group, Collection<GroupTopics> hosts) {
        String retries = Names.retryTopic(group);
        UnreadMessages unread = waiting(retries, hosts);
        Set<String> topics = new TreeSet<>();
        for (Map.Entry<MessageQueue, ConsumeOffset> queue : admin.progress(group).entrySet()) {
            String topic = queue.getKey().topic();
            // A broadcasting group has no lag here: its members keep their own offsets.
            if (!topic.startsWith(retries)) {
                topics.add(topic);
                unread = unread.plus(of(topic, group, Math.max(0, queue.getValue().lag())));
            }
        }
        // The progress omits a retry topic until the group has an offset in it.
        for (GroupTopics host : hosts) {
            unread = unread.plus(of(retries, group, host.backlog(group, retries)));
        }
        for (String topic : topics) {
            unread = unread.plus(popRetries(topic, group, hosts));
        }
        return unread;
    }

    private static UnreadMessages popRetries(
            String topic, String group, Collection<GroupTopics> hosts) {
        String retries = Names.retryTopic(group);
        long messages = 0;
        for (GroupTopics host : hosts) {
            messages +=
                    host.backlog(group, retries + "_" + topic)
                            + host.backlog(group, retries + "+" + topic);
        }
        return of(topic, group, messages);
    }

    /** Counts what the puller's consumer group skips if its offsets are set to these. */
    public static UnreadMessages skipped(
            Puller puller, String group, Map<MessageQueue, Long> offsets) {
        UnreadMessages unread = NONE;
        for (Map.Entry<MessageQueue, Long> to : offsets.entrySet()) {
            MessageQueue queue = to.getKey();
            long skipped = puller.count(queue, puller.committed(queue).orElse(0), to.getValue());
            unread = unread.plus(of(queue.topic(), group, skipped));
        }
        return unread;
    }

    private static UnreadMessages waiting(String topic, Collection<GroupTopics> hosts) {
        return hosts.stream()
                .map(host -> of(topic, host.waiting(topic)))
                .reduce(NONE, UnreadMessages::plus);
    }

    /** Returns the sum of these and other messages. */
    public UnreadMessages plus(UnreadMessages other) {
        Set<String> allPlaces = new TreeSet<>(places);
        allPlaces.addAll(other.places);
        Map<String, Long> groups = new TreeMap<>(byGroup);
        other.byGroup.forEach((group, count) -> groups.merge(group, count, Long::sum));
        long sum = messages < 0 || other.messages < 0 ? -1 : messages + other.messages;
        return new UnreadMessages(allPlaces, sum, groups);
    }

    /** Returns the number of messages, which is negative if it is unknown. */
    public long count() {
        return messages;
    }

    /** Returns whether it is certain that there are none. */
    public boolean isEmpty() {
        return messages == 0;
    }

    CodedMessage describe(Predicate<String> mayName) {
        String groups =
                byGroup.entrySet().stream()
                        .filter(group -> group.getValue() > 0 && mayName.test(group.getKey()))
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(NAMED_MAX)
                        .map(group -> group.getKey() + ": " + group.getValue())
                        .collect(Collectors.joining(", "));
        String where = String.join(", ", places) + (groups.isEmpty() ? "" : " (" + groups + ")");
        if (messages < 0) {
            return CodedMessage.of(
                    "UNREAD_UNCOUNTED",
                    "Consumers may miss unread messages of {0}, which cannot be counted now.",
                    where);
        }
        return isEmpty()
                ? CodedMessage.plain("")
                : CodedMessage.of(
                        "UNREAD_AFFECTED",
                        "Consumers would miss {0} unread messages of {1}.",
                        messages,
                        where);
    }
}
