package io.waystation.client;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** A message to send. Immutable: each {@code with} method returns a modified copy. */
public final class Message {

    /** The brokers' limit on the total size of the properties, in bytes. */
    static final int PROPERTIES_BYTES_MAX = Short.MAX_VALUE;

    private static final int DELAY_LEVEL_MAX = 18;

    private final String topic;
    private final byte[] body;

    /** The compression bits of the system flag; 0 for a plain body. */
    private final int compression;

    private final Map<String, String> properties;
    private final @Nullable String orderingKey;

    /** The argument of {@link #withDeduplicationKey}; null if it was not called. */
    private final @Nullable String ownKey;

    private Message(
            String topic,
            byte[] body,
            int compression,
            Map<String, String> properties,
            @Nullable String orderingKey,
            @Nullable String ownKey) {
        this.topic = topic;
        this.body = body;
        this.compression = compression;
        this.properties = properties;
        this.orderingKey = orderingKey;
        this.ownKey = ownKey;
    }

    /**
     * Creates a message with a copy of the body.
     *
     * @throws IllegalArgumentException if the topic name is invalid
     */
    public static Message of(String topic, byte[] body) {
        String problem = Names.topicProblem(topic);
        if (problem != null) {
            throw new IllegalArgumentException(problem + ": '" + topic + "'");
        }
        return new Message(topic, body.clone(), 0, Collections.emptyMap(), null, null);
    }

    /** Creates a message whose body is the given text in UTF-8. */
    public static Message of(String topic, String body) {
        return of(topic, body.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns a copy whose body is the stored body of a received message. A compressed body is not
     * decompressed, whatever its algorithm, so {@link #body} returns the compressed bytes.
     */
    public Message withBodyOf(ReceivedMessage received) {
        return new Message(
                topic,
                received.storedBody(),
                received.compression(),
                properties,
                orderingKey,
                ownKey);
    }

    /** Returns a copy with a tag, by which consumers can filter. */
    public Message withTag(String tag) {
        return with(PropertyName.TAGS, tag);
    }

    /** Returns a copy with an additional lookup key, which must not contain spaces. */
    public Message withKey(String key) {
        if (key.isEmpty() || key.indexOf(' ') >= 0) {
            throw new IllegalArgumentException(
                    "a key must not be empty or contain spaces: '" + key + "'");
        }
        String keys = properties.get(PropertyName.KEYS);
        return with(PropertyName.KEYS, keys == null ? key : keys + ' ' + key);
    }

    /**
     * Returns a copy with an ordering key. Messages with the same key are sent to the same queue,
     * in order. The order is guaranteed only within one producer, and only as long as the topic's
     * queue count does not change.
     */
    public Message withOrderingKey(String key) {
        Message message = with(PropertyName.SHARDING_KEY, key);
        return new Message(topic, body, compression, message.properties, key, ownKey);
    }

    /**
     * Returns a copy with a deduplication key, such as an order number. A send with the same key
     * and content within five minutes is not stored, and gets a {@linkplain SendReceipt#isRepeat
     * receipt} with the first message's queue and offset. In a topic with a duplicate window, the
     * key alone decides, for the length of that window. Scheduled and transactional messages are
     * always stored.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public Message withDeduplicationKey(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a deduplication key must not be empty");
        }
        Message message = with(Deduplication.KEY, key);
        return new Message(topic, body, compression, message.properties, orderingKey, key);
    }

    /**
     * Returns a copy with a priority, which a priority topic uses as the queue number. POP
     * consumers receive higher priorities first. One beyond the topic's last queue is stored in
     * that queue. An ordering key takes precedence, and other topics ignore the priority.
     *
     * @throws IllegalArgumentException if the priority is negative
     */
    public Message withPriority(int priority) {
        if (priority < 0) {
            throw new IllegalArgumentException("a priority must not be negative: " + priority);
        }
        return with(Priority.PROPERTY, Integer.toString(priority));
    }

    /**
     * Returns a copy whose delivery is delayed by a RocketMQ delay level. The levels are 1 s, 5 s,
     * 10 s, 30 s, each minute from 1 to 10 min, 20 min, 30 min, 1 h and 2 h.
     *
     * @param level the delay level, from 1 to 18
     */
    public Message withDelayLevel(int level) {
        if (level < 1 || level > DELAY_LEVEL_MAX) {
            throw new IllegalArgumentException("the delay level must be 1 to 18, not " + level);
        }
        return with(PropertyName.DELAY, Integer.toString(level));
    }

    /**
     * Returns a copy that is not delivered before the given time, in epoch ms. If the time is in
     * the past, the message is delivered without delay.
     */
    public Message withDeliveryTime(long epochMs) {
        return with(PropertyName.TIMER_DELIVER_MS, Long.toString(epochMs));
    }

    /**
     * Returns a copy with a user property.
     *
     * @throws IllegalArgumentException if the name is empty or reserved, or if name or value
     *     contains U+0001 or U+0002
     */
    public Message withProperty(String name, String value) {
        if (PropertyName.isReserved(name)) {
            throw CodedMessage.of(
                            "PROPERTY_RESERVED",
                            "the property {0} is reserved by the protocol",
                            name)
                    .at("userProperties")
                    .illegalArgument();
        }
        return with(name, value);
    }

    /** Returns a copy with an additional property, whose name may be a reserved one. */
    Message with(String name, String value) {
        try {
            new PropertiesWriter().put(name, value);
        } catch (MessageFormatException e) {
            throw e.codedMessage().append(": " + name).illegalArgument();
        }
        Map<String, String> changed = new LinkedHashMap<>(properties);
        changed.put(name, value);
        return new Message(topic, body, compression, changed, orderingKey, ownKey);
    }

    /**
     * Returns a copy whose transaction the broker first checks after the given time, instead of
     * after its configured timeout.
     */
    public Message withFirstCheckAfter(int seconds) {
        return with(
                PropertyName.CHECK_IMMUNITY_SECONDS,
                Integer.toString(ClientOptions.positive(seconds, "seconds")));
    }

    public String topic() {
        return topic;
    }

    /** Returns a copy of the body. */
    public byte[] body() {
        return body.clone();
    }

    public int bodyLength() {
        return body.length;
    }

    /** Returns a read-only view of all properties, including protocol properties. */
    public Map<String, String> properties() {
        return Collections.unmodifiableMap(properties);
    }

    public @Nullable String orderingKey() {
        return orderingKey;
    }

    ByteBuffer bodyInPlace() {
        return ByteBuffer.wrap(body);
    }

    int compression() {
        return compression;
    }

    /** Returns whether the message must be sent in its own request rather than in a batch. */
    boolean isUnbatchable() {
        // The response to a batch has one offset, which does not fit if only some are repeats.
        if (compression != 0 || deduplicationKey() != null) {
            return true;
        }
        return !properties.isEmpty()
                && (isScheduled()
                        || isHalf()
                        || properties.containsKey(Priority.PROPERTY)
                        || Names.isRetryTopic(topic));
    }

    @Nullable String deduplicationKey() {
        return Deduplication.keyOf(properties);
    }

    /** Returns false for a key that was set as a property, perhaps from a received message. */
    boolean hasOwnKey() {
        return ownKey != null && ownKey.equals(deduplicationKey());
    }

    boolean isScheduled() {
        return properties.containsKey(PropertyName.DELAY)
                || properties.containsKey(PropertyName.TIMER_DELIVER_MS);
    }

    /** Returns a copy that is marked as a half message of the given producer group. */
    Message asHalf(String group) {
        return with(PropertyName.TRANSACTION_PREPARED, "true")
                .with(PropertyName.PRODUCER_GROUP, group);
    }

    boolean isHalf() {
        return properties.containsKey(PropertyName.TRANSACTION_PREPARED);
    }

    /** Encodes the properties for sending, with {@code id} as the {@code UNIQ_KEY}. */
    ByteBuffer encodeProperties(String id) {
        PropertiesWriter writer = new PropertiesWriter();
        for (Map.Entry<String, String> property : properties.entrySet()) {
            writer.append(property.getKey(), property.getValue());
        }
        return writer.append(PropertyName.UNIQ_KEY, id).view();
    }
}
