package io.waystation.broker.group.format;

import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * The messages that have left one topic for one reason. A {@code REMOVALS} entry is a sequence of
 * these, each of which replaces the stored one; one without messages deletes it. Immutable.
 *
 * <pre>
 * text  topic (int16 length, then UTF-8)
 * int8  cause
 * text  origin
 * int64 messages, unread, firstMs, lastMs
 * </pre>
 *
 * @param unread how many of the messages at least one reader had not consumed
 * @param firstMs the time of the first removal, in epoch ms
 * @param lastMs the time of the latest removal, in epoch ms
 */
public record Removal(Key key, long messages, long unread, long firstMs, long lastMs) {
    /** What remains of a key of the state table. Only the longest POP retry topic exceeds it. */
    private static final int TOPIC_CHARS_MAX = StateChanges.KEY_BYTES_MAX - 3 - Long.BYTES;

    /**
     * What a record is about.
     *
     * @param topic a name that is too long for a key loses its end
     * @param origin the user or the policy behind the cause; empty if there is none
     */
    public record Key(String topic, RemovalCause cause, String origin) {
        public Key {
            topic = shortened(topic);
        }

        /** The origin is hashed, because a key of the state table is too short for it. */
        public byte[] bytes() {
            byte[] prefix = prefix(topic);
            return ByteBuffer.allocate(prefix.length + 1 + Long.BYTES)
                    .put(prefix)
                    .put(cause.code())
                    .putLong(KeyHash.of(topic, origin))
                    .array();
        }
    }

    /** Returns the applied record, or null. May read from disk. */
    public static @Nullable Removal read(StateTable state, Key key) {
        byte[] value = state.get(key.bytes());
        return value == null ? null : decode(ByteBuffer.wrap(value));
    }

    /** Visits a topic's applied records until the visitor returns false. May read from disk. */
    public static void scanTopic(StateTable state, String topic, Predicate<Removal> visitor) {
        state.scan(
                prefix(topic),
                prefix(topic),
                (_, value) -> visitor.test(decode(ByteBuffer.wrap(value))));
    }

    /** Like {@link #scanTopic}, for the records of all topics from a key on. */
    public static void scanFrom(StateTable state, @Nullable Key from, Predicate<Removal> visitor) {
        byte[] all = {StateKeys.REMOVAL};
        state.scan(
                all,
                from == null ? all : from.bytes(),
                (_, value) -> visitor.test(decode(ByteBuffer.wrap(value))));
    }

    /** Adds the records in the body of a committed entry to the changes of the state table. */
    public static void apply(ByteBuffer body, StateChanges changes) {
        while (body.hasRemaining()) {
            Removal removal = decode(body);
            if (removal.messages == 0) {
                changes.delete(removal.key.bytes());
            } else {
                ByteBuffer value = ByteBuffer.allocate(removal.length());
                removal.encode(value);
                changes.put(removal.key.bytes(), value.array());
            }
        }
    }

    public int length() {
        return EntryCodec.textLength(key.topic)
                + 1
                + EntryCodec.textLength(key.origin)
                + 4 * Long.BYTES;
    }

    public void encode(ByteBuffer out) {
        EntryCodec.putText(out, key.topic);
        out.put(key.cause.code());
        EntryCodec.putText(out, key.origin);
        out.putLong(messages).putLong(unread).putLong(firstMs).putLong(lastMs);
    }

    private static Removal decode(ByteBuffer in) {
        Key key = new Key(EntryCodec.text(in), RemovalCause.of(in.get()), EntryCodec.text(in));
        return new Removal(key, in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    private static String shortened(String topic) {
        return topic.substring(0, Math.min(topic.length(), TOPIC_CHARS_MAX));
    }

    private static byte[] prefix(String topic) {
        byte[] name = shortened(topic).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(name.length + 2)
                .put(StateKeys.REMOVAL)
                .put(name)
                .put((byte) 0)
                .array();
    }
}
