package io.waystation.broker.remoting;

import io.waystation.broker.group.KeyHash;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What the broker wants to know of a message's properties, found in one pass over them. A value
 * that stands twice counts the second time, as for clients. For one thread; used again.
 */
public final class PropertyScan {
    /** The delivery time as ONS clients set it, in ms since 1970. */
    static final String START_DELIVER_TIME = "__STARTDELIVERTIME";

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
    private final Value producerGroup = new Value(PropertyName.PRODUCER_GROUP);
    private final Value immunity = new Value(PropertyName.CHECK_IMMUNITY_SECONDS);
    private final Value replyTo = new Value(PropertyName.REPLY_TO_CLIENT);
    private final Value startDeliverTime = new Value(START_DELIVER_TIME);
    private final Value receipt = new Value(PropertyName.POP_CK);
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
        producerGroup,
        immunity,
        replyTo
    };
    private ByteBuffer in = ByteBuffer.allocate(0);
    private int keyCount;

    /** Where a property's value stands. */
    private static final class Value {
        final byte[] name;
        int from = -1;
        int to;

        Value(String name) {
            this.name = name.getBytes(StandardCharsets.UTF_8);
        }

        boolean isThere() {
            return from >= 0;
        }
    }

    /** Looks at the properties between position and limit, which stay. */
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

    /** {@link String#hashCode} of the tags, 0 without. */
    public int tagsHash() {
        if (!tags.isThere()) {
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
     * Hashes under which the message is found: of its unique key and of its keys. {@link #keyCount}
     * says how many are used.
     *
     * @param ofTopic {@link KeyHash#ofTopic}
     */
    public long[] keyHashes(long ofTopic) {
        keyCount = 0;
        if (!uniqueKey.isThere() && !keys.isThere()) {
            return NO_KEYS;
        }
        long[] hashes = new long[keys.isThere() ? MessageEntry.KEYS_MAX : 1];
        if (uniqueKey.isThere()) {
            hashes[keyCount++] = KeyHash.of(ofTopic, in, uniqueKey.from, uniqueKey.to);
        }
        if (keys.isThere()) {
            addKeys(ofTopic, hashes);
        }
        return hashes;
    }

    private void addKeys(long ofTopic, long[] hashes) {
        int key = keys.from;
        for (int at = keys.from; at <= keys.to && keyCount < hashes.length; at++) {
            if (at == keys.to || in.get(at) == KEY_END) {
                if (at > key) {
                    hashes[keyCount++] = KeyHash.of(ofTopic, in, key, at);
                }
                key = at + 1;
            }
        }
    }

    public int keyCount() {
        return keyCount;
    }

    public boolean hasCluster() {
        return cluster.isThere();
    }

    /** The client's own id of the message; null when it has none. */
    public @Nullable String uniqueKey() {
        return text(uniqueKey);
    }

    /** The level of a delay; null without. */
    @Nullable String delay() {
        return text(delay);
    }

    /** When it is to be delivered, in ms since 1970; null when it does not say. */
    @Nullable String deliverAt() {
        return text(deliverAt);
    }

    /** After how many seconds; null when it does not say. */
    @Nullable String delaySeconds() {
        return text(delaySeconds);
    }

    /** After how many milliseconds; null when it does not say. */
    @Nullable String delayMs() {
        return text(delayMs);
    }

    /** Whether it asks, in any way, not to be delivered at once. */
    public boolean isDelayed() {
        return delay.isThere()
                || deliverAt.isThere()
                || delaySeconds.isThere()
                || delayMs.isThere()
                || startDeliverTime.isThere();
    }

    @Nullable String startDeliverTime() {
        return text(startDeliverTime);
    }

    /** Whether it carries the POP receipt of an earlier delivery. */
    public boolean hasReceipt() {
        return receipt.isThere();
    }

    /** Of a half message; null when it does not say. */
    public @Nullable String producerGroup() {
        return text(producerGroup);
    }

    /** For how many seconds a half message's producer is not to be asked; null without. */
    public @Nullable String immunitySeconds() {
        return text(immunity);
    }

    /** The client to which an answer goes; null when none is wanted. */
    public @Nullable String replyTo() {
        return text(replyTo);
    }

    /** Whether it is a half message. */
    public boolean isTransaction() {
        return "true".equals(text(transaction));
    }

    private @Nullable String text(Value value) {
        if (!value.isThere()) {
            return null;
        }
        byte[] bytes = new byte[value.to - value.from];
        in.get(value.from, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
