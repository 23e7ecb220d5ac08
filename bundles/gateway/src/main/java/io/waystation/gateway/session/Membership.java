package io.waystation.gateway.session;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.TransactionCheck;
import io.waystation.wire.body.BodyException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.Names;
import io.waystation.wire.net.MemoryShare;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The consumer groups of a client and the topics whose transaction checks it answers, as it reports
 * them to masters. Not thread-safe.
 */
final class Membership {
    private static final int TOPICS_MAX = 1_024;
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(90);

    private final Identity identity;
    private final ClientAccess access;
    private final MemoryShare memory;
    private final Map<Key, Subscription> subscriptions = new LinkedHashMap<>();

    /** The subscriptions that the client has announced. They stay although it does not receive. */
    private final Set<Key> declared = new HashSet<>();

    private Set<String> checkTopics = Set.of();
    private Consumer<TransactionCheck> checks = _ -> {};
    private int version;

    private record Key(String group, String topic) {}

    private static final class Subscription {
        final SubscriptionData data;
        final String filter;
        long usedNs;

        Subscription(SubscriptionData data, String filter) {
            this.data = data;
            this.filter = filter;
        }

        /** Estimates the memory use, in which the filter occurs a second time as tags. */
        long bytes() {
            return 512 + 4L * filter.length() + 64L * data.tags().size();
        }
    }

    Membership(Identity identity, ClientAccess access, MemoryShare memory) {
        this.identity = identity;
        this.access = access;
        this.memory = memory;
    }

    /** Returns a number that changes whenever the masters must be told. */
    int version() {
        return version;
    }

    /** Records that the client receives from a topic, and returns the parsed subscription. */
    SubscriptionData subscribe(String group, ReceiveRequest request) {
        Key key = new Key(group, request.topic());
        Subscription known = subscriptions.get(key);
        String type = request.filterType().name();
        if (known == null
                || !known.filter.equals(request.filter())
                || !known.data.expressionType().equals(type)) {
            if (known == null && subscriptions.size() >= TOPICS_MAX) {
                throw Failures.invalid(
                        "a client can have at most " + TOPICS_MAX + " subscriptions");
            }
            try {
                known =
                        new Subscription(
                                SubscriptionData.of(
                                        request.topic(),
                                        request.filter(),
                                        type,
                                        System.currentTimeMillis()),
                                request.filter());
            } catch (BodyException e) {
                throw new ProtocolException(Reason.FILTER_INVALID, String.valueOf(e.getMessage()));
            }
            if (!memory.reserveRequestBytes(known.bytes())) {
                throw new ProtocolException(Reason.BUSY, "there is no memory for the subscription");
            }
            unsubscribe(group, request.topic());
            subscriptions.put(key, known);
            version++;
        }
        known.usedNs = System.nanoTime();
        return known.data;
    }

    /** Replaces what the client has declared in a group. */
    void declare(String group, List<ReceiveRequest> requests) {
        declared.removeIf(key -> key.group.equals(group));
        for (ReceiveRequest request : requests) {
            try {
                Failures.checkTopic(request.topic());
                SubscriptionData _ = subscribe(group, request);
                declared.add(new Key(group, request.topic()));
            } catch (ProtocolException _) {
                // The client's receive from this topic reports the failure. Its other filters
                // count.
            }
        }
    }

    /** Returns the topics whose masters must know the client even while it makes no call. */
    Set<String> standingTopics() {
        Set<String> topics = new HashSet<>(checkTopics);
        declared.forEach(key -> topics.add(key.topic));
        return topics;
    }

    void unsubscribe(String group, String topic) {
        Subscription removed = subscriptions.remove(new Key(group, topic));
        if (removed != null) {
            memory.reserveRequestBytes(-removed.bytes());
            version++;
        }
    }

    void expire(long nowNs) {
        unsubscribeIf((key, each) -> nowNs - each.usedNs > UNUSED_NS && !declared.contains(key));
    }

    /** Releases the memory of all subscriptions. */
    void close() {
        unsubscribeIf((_, _) -> true);
    }

    private void unsubscribeIf(BiPredicate<Key, Subscription> condition) {
        subscriptions.entrySet().stream()
                .filter(each -> condition.test(each.getKey(), each.getValue()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(key -> unsubscribe(key.group, key.topic));
    }

    void answerChecks(Set<String> topics, Consumer<TransactionCheck> listener) {
        if (topics.size() > TOPICS_MAX) {
            throw Failures.invalid(
                    "a client can answer the checks of at most " + TOPICS_MAX + " topics");
        }
        topics.forEach(Failures::checkTopic);
        checks = listener;
        if (!topics.equals(checkTopics)) {
            checkTopics = Set.copyOf(topics);
            version++;
        }
    }

    Set<String> checkTopics() {
        return checkTopics;
    }

    /** Passes a check to the client, unless it has since lost its interest or its permission. */
    void check(TransactionCheck check) {
        String topic = check.message().topic();
        if (checkTopics.contains(topic) && identity.mayPublish(access.rules(), topic)) {
            checks.accept(check);
        }
    }

    /** Returns the producer groups that the client may join. */
    Set<String> producerGroups() {
        AccessRules rules = access.rules();
        return checkTopics.stream()
                .filter(topic -> identity.mayPublish(rules, topic))
                .map(topic -> Names.PUBLISHERS_PREFIX + topic)
                .collect(Collectors.toSet());
    }

    /** Returns the client's consumer groups with their subscriptions. */
    List<ConsumerData> consumerGroups() {
        Map<String, List<SubscriptionData>> byGroup = new LinkedHashMap<>();
        subscriptions.forEach((key, each) ->
                byGroup.computeIfAbsent(key.group, _ -> new ArrayList<>()).add(each.data));
        return byGroup.entrySet().stream()
                .map(each ->
                        new ConsumerData(
                                each.getKey(),
                                "CONSUME_POP",
                                "CLUSTERING",
                                "CONSUME_FROM_LAST_OFFSET",
                                each.getValue()))
                .toList();
    }
}
