package io.waystation.management.quarantine;

import io.waystation.client.Admin;
import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.quarantine.Republished.Result;
import io.waystation.spi.replication.KeptMessage;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Has messages of a tail stored again, each with the id that its sender gave it: by that one is
 * known which is stored already, whether by an earlier try or because its sender has sent it again.
 * Nothing is kept of how far it is. For one thread.
 */
final class Republishing extends QuarantineScan {
    /** Id of the tail that it comes from. */
    static final String TAIL = "WAYSTATION_QUARANTINE";

    /** The offset that it had in its queue. */
    static final String OFFSET = "WAYSTATION_QUARANTINE_OFFSET";

    /** When the master that was replaced had stored it, ms since 1970. */
    static final String STORED = "WAYSTATION_QUARANTINE_STORED";

    private static final int MESSAGES_MAX = 500;
    private static final String PRODUCER = "waystation-quarantine";
    private static final int ANY_QUEUE = -1;

    private static final Set<String> DEFERRING_PROPERTIES =
            Set.of(
                    PropertyName.DELAY,
                    PropertyName.TIMER_DELAY_SEC,
                    PropertyName.TIMER_DELAY_MS,
                    PropertyName.TIMER_DELIVER_MS,
                    PropertyName.TRANSACTION_PREPARED);

    private final long nowMs = System.currentTimeMillis();
    private final From from;
    private final Admin admin;
    private final boolean isPreview;
    private final Map<String, TopicConfig> topics;
    private final Map<String, Map<Result, Long>> counts = new LinkedHashMap<>();

    /** What a lookup may not find yet. */
    private final Set<String> sent = new HashSet<>();

    private int taken;

    /**
     * Where the messages come from.
     *
     * @param group that had them, and is to have them again
     * @param first number of the first
     */
    record From(String tail, String group, long first) {}

    Republishing(From from, Admin admin, boolean isPreview) {
        super(from.first);
        this.from = from;
        this.admin = admin;
        this.isPreview = isPreview;
        topics = admin.topicSettings();
    }

    /** By topic and result, in the order in which they came. */
    List<Republished.Count> counts() {
        List<Republished.Count> all = new ArrayList<>();
        counts.forEach(
                (topic, results) ->
                        results.forEach(
                                (result, messages) ->
                                        all.add(new Republished.Count(topic, result, messages))));
        return all;
    }

    @Override
    boolean isEnough() {
        return taken >= MESSAGES_MAX;
    }

    @Override
    void take(long number, KeptMessage message) {
        taken++;
        StoredMessage stored = new StoredMessage().wrap(message.message(), 0);
        Result obstacle = obstacle(message, stored.topic());
        Result result = obstacle == null ? republish(number, stored) : obstacle;
        counts.computeIfAbsent(stored.topic(), topic -> new LinkedHashMap<>())
                .merge(result, 1L, Long::sum);
    }

    private @Nullable Result obstacle(KeptMessage message, String topic) {
        boolean isOurs =
                Names.isSystemTopic(topic)
                        || Names.isRetryTopic(topic)
                        || Names.isDlqTopic(topic)
                        || topic.equals(Names.TRACE_TOPIC);
        if (isOurs) {
            return Result.OF_THE_SYSTEM;
        }
        if (message.dueMs() == KeptMessage.NEVER) {
            return switch (message.kind()) {
                case DELAYED -> Result.DELAYED;
                case HALF -> Result.OF_A_TRANSACTION;
                case DELIVERED, SENT -> Result.DELIVERED;
            };
        }
        if (message.dueMs() > nowMs) {
            // A waiting message is not found by its id, so a repeated command would duplicate it.
            return Result.NOT_DUE;
        }
        return topics.containsKey(topic) ? null : Result.WITHOUT_TOPIC;
    }

    private Result republish(long number, StoredMessage stored) {
        String topic = stored.topic();
        String given = stored.property(PropertyName.UNIQ_KEY);
        String id = given == null ? from.tail + "-" + number : given;
        try {
            if (!sent.add(topic + ' ' + id) || !admin.messagesById(topic, id).isEmpty()) {
                return Result.STORED_ALREADY;
            }
            if (isPreview) {
                return Result.TO_BE_STORED;
            }
            store(stored, id);
            return Result.STORED;
        } catch (WaystationException e) {
            throw new ManagementException(
                    Reason.FAILED,
                    "Republishing stopped at message "
                            + number
                            + ": "
                            + e.getMessage()
                            + ". Repeat the command to resume",
                    e);
        }
    }

    private void store(StoredMessage stored, String id) {
        Map<String, String> properties = MessageProperties.toMap(stored.propertiesBytes());
        properties.keySet().removeAll(DEFERRING_PROPERTIES);
        properties.put(PropertyName.UNIQ_KEY, id);
        properties.put(TAIL, from.tail);
        properties.put(OFFSET, Long.toString(stored.queueOffset()));
        properties.put(STORED, Long.toString(stored.storeTimestamp()));
        TopicConfig topic = topics.get(stored.topic());
        boolean hasQueue = topic != null && stored.queueId() < topic.writeQueueNums();
        MessageQueue queue =
                new MessageQueue(
                        stored.topic(), from.group, hasQueue ? stored.queueId() : ANY_QUEUE);
        admin.sendAgain(PRODUCER, queue, stored, properties);
    }
}
