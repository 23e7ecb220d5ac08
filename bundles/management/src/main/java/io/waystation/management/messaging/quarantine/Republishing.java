package io.waystation.management.messaging.quarantine;

import io.waystation.client.Admin;
import io.waystation.client.GroupTopics;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.WaystationException;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptMessage.Kind;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.CopyProperties;
import io.waystation.management.messaging.quarantine.Republished.Result;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Republishes one page of a quarantined log tail. Each message keeps its producer-assigned id. A
 * message is skipped if the topic has that very send, from the log or from an earlier attempt. The
 * id alone does not show that, because RocketMQ's clients keep it when a message object is sent
 * again. No progress is persisted. Not thread-safe.
 */
final class Republishing extends QuarantineScan {
    /**
     * The message property that holds the id of the quarantined log tail from which the message was
     * republished.
     */
    static final String TAIL = "WAYSTATION_QUARANTINE";

    /** The message property that holds the original queue offset. */
    static final String OFFSET = "WAYSTATION_QUARANTINE_OFFSET";

    /** The message property that holds the original store time, in epoch milliseconds. */
    static final String STORED = "WAYSTATION_QUARANTINE_STORED";

    private static final int MESSAGES_MAX = 500;
    private static final int ANY_QUEUE = -1;

    private final long nowMs = System.currentTimeMillis();
    private final From from;
    private final Admin admin;
    private final boolean isPreview;
    private final Map<String, TopicConfig> topics;
    private final Map<String, Map<Result, Long>> counts = new LinkedHashMap<>();

    /** The broker ids of the stored messages that already stand for a message of this page. */
    private final Set<String> matched = new HashSet<>();

    /** The broker group that was chosen as the republishing target, by topic. */
    private final Map<String, String> targets = new HashMap<>();

    private int processed;

    /**
     * Identifies the quarantined log tail whose messages are republished.
     *
     * @param group the broker group that stored the messages, and to which they are republished
     * @param first the index of the first message to republish
     * @param isGroupGone whether the group was deleted from the cluster, rather than being down
     */
    record From(String tail, String group, long first, BooleanSupplier isGroupGone) {}

    Republishing(From from, Admin admin, boolean isPreview) {
        super(from.first);
        this.from = from;
        this.admin = admin;
        this.isPreview = isPreview;
        topics = admin.topicSettings();
    }

    /** Returns the counts by topic and result, in order of first occurrence. */
    List<Republished.Count> counts() {
        List<Republished.Count> all = new ArrayList<>();
        counts.forEach((topic, results) ->
                results.forEach((result, messages) ->
                        all.add(new Republished.Count(topic, result, messages))));
        return all;
    }

    @Override
    boolean isPageFull() {
        return processed >= MESSAGES_MAX;
    }

    @Override
    void process(long number, KeptMessage message) {
        processed++;
        StoredMessage stored = new StoredMessage().wrap(message.message(), 0);
        Result obstacle = obstacle(message, stored.topic());
        Result result =
                obstacle == null
                        ? republish(number, stored, message.kind() == Kind.HALF)
                        : obstacle;
        counts.computeIfAbsent(stored.topic(), topic -> new LinkedHashMap<>())
                .merge(result, 1L, Long::sum);
    }

    private @Nullable Result obstacle(KeptMessage message, String topic) {
        boolean isReturned = isRetryOrDeadLetter(topic);
        if (!isReturned && (Names.isSystemTopic(topic) || topic.equals(Names.TRACE_TOPIC))) {
            return Result.OF_THE_SYSTEM;
        }
        if (message.dueMs() == KeptMessage.DELETED) {
            return Result.DELETED;
        }
        if (message.dueMs() == KeptMessage.NEVER) {
            return switch (message.kind()) {
                case DELAYED -> Result.DELAYED;
                case HALF -> Result.OF_A_TRANSACTION;
                case DELIVERED, SENT -> Result.DELIVERED;
            };
        }
        if (isReturned) {
            // Retries and dead letters need no further checks. The broker creates their topics on
            // demand, and it is acceptable to deliver a retry early.
            return null;
        }
        if (message.dueMs() > nowMs) {
            // Skip a message that is not due yet. A scheduled message cannot be looked up by its
            // id, so republishing twice would duplicate it.
            return Result.NOT_DUE;
        }
        return topics.containsKey(topic) ? null : Result.WITHOUT_TOPIC;
    }

    private static boolean isRetryOrDeadLetter(String topic) {
        return Names.isRetryTopic(topic) || Names.isDlqTopic(topic);
    }

    private Result republish(long number, StoredMessage stored, boolean isHalf) {
        String given = stored.property(PropertyName.UNIQ_KEY);
        String id = given == null ? from.tail + "-" + number : given;
        try {
            if (isStored(stored, id, isHalf)) {
                return Result.STORED_ALREADY;
            }
            if (isPreview) {
                return isHalf ? Result.TO_BE_PREPARED : Result.TO_BE_STORED;
            }
            store(stored, id, isHalf);
            return isHalf ? Result.PREPARED : Result.STORED;
        } catch (WaystationException e) {
            throw Reason.FAILED
                    .because(
                            "REPUBLISH_STOPPED",
                            "Republishing stopped at message {0}: {1}. Repeat the command to"
                                    + " resume",
                            number,
                            ClientErrors.text(e))
                    .causedBy(e);
        }
    }

    /**
     * Returns whether the message is already stored. All delivery attempts of a message have the
     * same id, so in a retry topic a stored copy from an earlier attempt is not a match.
     */
    private boolean isStored(StoredMessage stored, String id, boolean isHalf) {
        String topic = stored.topic();
        if (!topics.containsKey(topic)) {
            return false;
        }
        int attempt = Names.isRetryTopic(topic) ? stored.reconsumeTimes() : 0;
        for (ReceivedMessage found : admin.messagesById(topic, id, isHalf)) {
            if (found.attempt() > attempt
                    && isSameSend(found, stored)
                    && matched.add(found.brokerMessageId())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSameSend(ReceivedMessage found, StoredMessage kept) {
        if (found.bornAtMs() != kept.bornTimestamp()
                || !ByteBuffer.wrap(found.storedBody()).equals(kept.body())) {
            return false;
        }
        boolean isSameQueue = found.queue().queueId() == kept.queueId();
        if (found.storedAtMs() == kept.storeTimestamp()) {
            return isSameQueue && found.offset() == kept.queueOffset();
        }
        String copied = found.property(OFFSET);
        // A message that is no copy can only be a producer's retry, or a later delivery.
        return copied == null
                ? found.storedAtMs() > kept.storeTimestamp()
                : isSameQueue && copied.equals(Long.toString(kept.queueOffset()));
    }

    private void store(StoredMessage stored, String id, boolean isHalf) {
        Map<String, String> properties = CopyProperties.of(stored);
        if (isHalf) {
            // Republish the message as a half (uncommitted transactional) message. The broker later
            // resolves it by sending a transaction check to the producer group named in its
            // properties.
            properties.put(PropertyName.TRANSACTION_PREPARED, "true");
        }
        int room = CopyProperties.room(stored);
        // The id takes two separators, and the last property may lack its own.
        if (room >= PropertyName.UNIQ_KEY.length() + id.length() + 3) {
            properties.put(PropertyName.UNIQ_KEY, id);
        }
        if (room >= CopyProperties.ORIGIN_ROOM_BYTES) {
            properties.put(TAIL, from.tail);
            properties.put(OFFSET, Long.toString(stored.queueOffset()));
            properties.put(STORED, Long.toString(stored.storeTimestamp()));
        }
        TopicConfig topic = topics.get(stored.topic());
        // A drained topic has no write queues, but the message must keep its place in the order.
        boolean hasQueue =
                topic != null
                        && stored.queueId()
                                < (topic.writeQueueNums() == 0
                                        ? topic.readQueueNums()
                                        : topic.writeQueueNums());
        MessageQueue queue =
                new MessageQueue(
                        stored.topic(),
                        targets.computeIfAbsent(stored.topic(), this::target),
                        hasQueue ? stored.queueId() : ANY_QUEUE);
        admin.sendAgain(Resource.CONSOLE_GROUP, queue, stored, properties);
    }

    /**
     * Returns the broker group to republish to. If the original group was deleted, it chooses
     * another one that hosts the topic.
     */
    private String target(String topic) {
        if (!from.isGroupGone.getAsBoolean()) {
            return from.group;
        }
        Stream<String> groups =
                topics.containsKey(topic)
                        ? admin.topicStats(topic).keySet().stream().map(MessageQueue::brokerName)
                        : admin.brokerGroups().query(GroupTopics::responding).keySet().stream();
        return groups.sorted().findFirst().orElse(from.group);
    }
}
