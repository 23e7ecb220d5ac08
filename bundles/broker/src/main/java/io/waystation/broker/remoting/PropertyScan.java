package io.waystation.broker.remoting;

import io.waystation.broker.group.format.KeyHash;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Locates the message properties that the broker needs in a single pass. If a property occurs
 * twice, the last value wins, as in the clients. Reusable, but not thread-safe.
 */
public final class PropertyScan {
    /**
     * The message property in which Alibaba Cloud's ONS clients set the delivery time, in
     * milliseconds since the epoch.
     */
    public static final String START_DELIVER_TIME = "__STARTDELIVERTIME";

    /** The property of a message that only cancels a scheduled message, whose id it holds. */
    private static final String CANCELLED_KEY = "TIMER_DEL_UNIQKEY";

    private static final byte NAME_END = 1;
    private static final byte VALUE_END = 2;
    private static final byte KEY_END = ' ';
    private static final long[] NO_KEYS = {};

    private final Value tags = new Value(PropertyName.TAGS);
    private final Value keys = new Value(PropertyName.KEYS);
    private final Value uniqueKey = new Value(PropertyName.UNIQ_KEY);
    private final Value cluster = new Value(PropertyName.CLUSTER);
    private final Value delay = new Value(PropertyName.DELAY);
    private final Value transaction = new Value(PropertyName.TRANSACTION_PREPARED);
    private final Value deliverAt = new Value(PropertyName.TIMER_DELIVER_MS);
    private final Value delaySeconds = new Value(PropertyName.TIMER_DELAY_SEC);
    private final Value delayMs = new Value(PropertyName.TIMER_DELAY_MS);
    private final Value timerOut = new Value(PropertyName.TIMER_OUT_MS);
    private final Value producerGroup = new Value(PropertyName.PRODUCER_GROUP);
    private final Value immunity = new Value(PropertyName.CHECK_IMMUNITY_SECONDS);
    private final Value replyTo = new Value(PropertyName.REPLY_TO_CLIENT);
    private final Value startDeliverTime = new Value(START_DELIVER_TIME);
    private final Value receipt = new Value(PropertyName.POP_CK);
    private final Value cancelledKey = new Value(CANCELLED_KEY);
    private final Value priority = new Value(Priority.PROPERTY);
    private final Value orderingKey = new Value(PropertyName.SHARDING_KEY);
    private final Value[] ignored = {new Value("__LITE_TOPIC"), new Value("INNER_MULTI_DISPATCH")};
    private final Value[] deduplication = {
        new Value(Deduplication.KEY), new Value(Deduplication.ARTEMIS_KEY)
    };
    private final Value[] all = {
        startDeliverTime,
        receipt,
        tags,
        keys,
        uniqueKey,
        cluster,
        delay,
        transaction,
        deliverAt,
        delaySeconds,
        delayMs,
        timerOut,
        producerGroup,
        immunity,
        replyTo,
        cancelledKey,
        ignored[0],
        ignored[1],
        priority,
        orderingKey,
        deduplication[0],
        deduplication[1]
    };
    private ByteBuffer in = ByteBuffer.allocate(0);
    private int keyCount;

    /** The location of a property's value in the scanned buffer. */
    private static final class Value {
        final byte[] name;
        int from = -1;
        int to;

        Value(String name) {
            this.name = name.getBytes(StandardCharsets.UTF_8);
        }

        boolean isPresent() {
            return from >= 0;
        }
    }

    /** Scans the properties between the buffer's position and limit, without changing either. */
    public PropertyScan scan(ByteBuffer properties) {
        in = properties;
        for (Value value : all) {
            value.from = -1;
        }
        int end = properties.limit();
        int entry = properties.position();
        while (entry < end) {
            int nameEnd = -1;
            int at = entry;
            for (byte b; at < end && (b = properties.get(at)) != VALUE_END; at++) {
                if (b == NAME_END && nameEnd < 0) {
                    nameEnd = at;
                }
            }
            if (nameEnd > entry) {
                note(entry, nameEnd, at);
            }
            entry = at + 1;
        }
        return this;
    }

    private void note(int nameFrom, int nameEnd, int valueEnd) {
        int length = nameEnd - nameFrom;
        for (Value value : all) {
            if (value.name.length == length && isAt(value.name, nameFrom)) {
                value.from = nameEnd + 1;
                value.to = valueEnd;
                return;
            }
        }
    }

    private boolean isAt(byte[] name, int at) {
        for (int i = 0; i < name.length; i++) {
            if (in.get(at + i) != name[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the {@link String#hashCode} of the tags, or 0 if the message has none. */
    public int tagsHash() {
        if (!tags.isPresent()) {
            return 0;
        }
        int hash = 0;
        for (int i = tags.from; i < tags.to; i++) {
            byte b = in.get(i);
            if (b < 0) {
                return String.valueOf(text(tags)).hashCode();
            }
            hash = 31 * hash + b;
        }
        return hash;
    }

    /**
     * Returns the index hashes of the message's unique key and keys. Only the first {@link
     * #keyCount} elements are valid.
     *
     * @param topicHash the topic's hash from {@link KeyHash#ofTopic}
     */
    public long[] keyHashes(long topicHash) {
        keyCount = 0;
        if (!uniqueKey.isPresent() && !keys.isPresent()) {
            return NO_KEYS;
        }
        long[] hashes = new long[keys.isPresent() ? MessageEntry.KEYS_MAX : 1];
        if (uniqueKey.isPresent()) {
            hashes[keyCount++] = KeyHash.of(topicHash, in, uniqueKey.from, uniqueKey.to);
        }
        if (keys.isPresent()) {
            addKeys(topicHash, hashes);
        }
        return hashes;
    }

    private void addKeys(long topicHash, long[] hashes) {
        int key = keys.from;
        for (int at = keys.from; at <= keys.to && keyCount < hashes.length; at++) {
            if (at == keys.to || in.get(at) == KEY_END) {
                if (at > key) {
                    hashes[keyCount++] = KeyHash.of(topicHash, in, key, at);
                }
                key = at + 1;
            }
        }
    }

    public int keyCount() {
        return keyCount;
    }

    public boolean hasCluster() {
        return cluster.isPresent();
    }

    /** Returns the client-assigned message id, or null if it is absent. */
    public @Nullable String uniqueKey() {
        return text(uniqueKey);
    }

    /** Returns the keys, separated by spaces, or null if there are none. */
    public @Nullable String keys() {
        return text(keys);
    }

    /** Returns the delay level, or null if it is absent. */
    @Nullable String delay() {
        return text(delay);
    }

    /** Returns the delivery time in milliseconds since the epoch, or null if it is absent. */
    @Nullable String deliverAt() {
        return text(deliverAt);
    }

    /** Returns the delivery delay in seconds, or null if it is absent. */
    @Nullable String delaySeconds() {
        return text(delaySeconds);
    }

    /** Returns the delivery delay in milliseconds, or null if it is absent. */
    @Nullable String delayMs() {
        return text(delayMs);
    }

    /** Returns whether the message has a relative delay that no broker has applied yet. */
    public boolean hasNewRelativeDelay() {
        return (delaySeconds.isPresent() || delayMs.isPresent()) && !timerOut.isPresent();
    }

    /** Returns whether the delivery time depends on when the message arrives. */
    public boolean hasRelativeDelay() {
        return delay.isPresent() || hasNewRelativeDelay();
    }

    /** Returns whether the message has any delay or delivery time property. */
    public boolean isDelayed() {
        return delay.isPresent()
                || deliverAt.isPresent()
                || delaySeconds.isPresent()
                || delayMs.isPresent()
                || startDeliverTime.isPresent();
    }

    @Nullable String startDeliverTime() {
        return text(startDeliverTime);
    }

    /** Returns whether the message carries the POP receipt of an earlier delivery. */
    public boolean hasReceipt() {
        return receipt.isPresent();
    }

    /** Returns the producer group of a half message, or null if it is absent. */
    public @Nullable String producerGroup() {
        return text(producerGroup);
    }

    /**
     * Returns the number of seconds before a half message's first transaction check, or null if it
     * is absent.
     */
    public @Nullable String immunitySeconds() {
        return text(immunity);
    }

    /** Returns the id of the client that expects a reply, or null if no reply is expected. */
    public @Nullable String replyTo() {
        return text(replyTo);
    }

    /** Returns whether the message is a half message. */
    public boolean isTransaction() {
        return "true".equals(text(transaction));
    }

    /** Returns the id of the message to cancel, or null unless this message has a timer too. */
    public @Nullable String cancelledKey() {
        boolean hasTimer = deliverAt.isPresent() || delaySeconds.isPresent() || delayMs.isPresent();
        return hasTimer && !delay.isPresent() ? text(cancelledKey) : null;
    }

    /** Returns the name of a property on which only RocketMQ acts, or null if there is none. */
    public @Nullable String ignoredProperty() {
        return firstName(ignored);
    }

    public boolean hasPriority() {
        return priority.isPresent();
    }

    public boolean hasOrderingKey() {
        return orderingKey.isPresent();
    }

    /** Returns the name of the property that has a deduplication key, or null if there is none. */
    public @Nullable String deduplicationProperty() {
        return firstName(deduplication);
    }

    private static @Nullable String firstName(Value[] values) {
        for (Value value : values) {
            if (value.isPresent()) {
                return new String(value.name, StandardCharsets.UTF_8);
            }
        }
        return null;
    }

    private @Nullable String text(Value value) {
        if (!value.isPresent()) {
            return null;
        }
        byte[] bytes = new byte[value.to - value.from];
        in.get(value.from, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
