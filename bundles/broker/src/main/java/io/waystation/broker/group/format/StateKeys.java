package io.waystation.broker.group.format;

import io.waystation.internal.store.StateTable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;

/**
 * The keys of the group's state table; part of the disk format. Each key starts with a one-letter
 * prefix that identifies its type. The constants describe the rest of the key and the value. A
 * literal 0 or 1 in a key stands for one byte with that value.
 */
// The public key arrays are never modified. Defensive copies would cost an allocation for every
// applied record.
@SuppressWarnings("MutablePublicArray")
public final class StateKeys {
    /** Prefix of topics. Key: the topic name. Value: the body of the topic's log entry. */
    public static final byte TOPIC = 't';

    /** Prefix of consumer groups. Key: the group name. Value: the body of the group's log entry. */
    public static final byte GROUP = 'g';

    /** Prefix of deletions that can be undone. Key: int64 id. Value: see {@link Deletion}. */
    public static final byte DELETION = 'u';

    public static final byte REMOVAL = 'R';

    /** Prefix of {@link ReadersEntry#listedTopic}. Key: the other broker group. Value: int32. */
    public static final byte LISTED_TOPIC = 'A';

    /**
     * Prefix of the readers in other broker groups. Key: that group, then the SHA-256 of the value.
     * Value: a {@link Subscription}.
     */
    public static final byte READER = 'a';

    /** Prefix of consumer offsets. Key: group, 0, int64 queue. Value: int64 offset. */
    public static final byte OFFSET = 'o';

    /**
     * Prefix of offset resets that consumers have not adopted yet. Key: group, 0, int64 queue.
     * Value: int64 offset.
     */
    public static final byte RESET = 'x';

    /**
     * Prefix of {@link RedeliveryMark}s. Key: group, 0, int64 queue. Value: int64 offset, int64
     * position.
     */
    public static final byte REDELIVERY = 'w';

    /** Prefix of {@link DeadLetterMarks}. Key: int64 queue. Value: the ranges of the log entry. */
    public static final byte DEAD_LETTER_MARKS = 'm';

    /**
     * Prefix of queue locks. Key: group, 0, int64 queue. Value: the name of the client that holds
     * the lock.
     */
    public static final byte LOCK = 'l';

    /** Prefix of POP positions. Key: group, 0, int64 queue. Value: int64 next offset to deliver. */
    public static final byte POP_NEXT = 'q';

    /**
     * Prefix of open POP deliveries. Key: group, 0, int64 queue, int64 offset. Value: see {@link
     * PopDelivery#encode}.
     */
    public static final byte POP_DELIVERY = 'p';

    /**
     * Prefix of request modes. Key: group, 0, topic. Value: the body of the {@code REQUEST_MODE}
     * entry.
     */
    public static final byte REQUEST_MODE = 'v';

    /** Prefix of {@link PopFilter}s. Key: group, 0, int64 topic number. Value: the entry's body. */
    public static final byte POP_FILTER = 'f';

    /**
     * Prefix of scheduled messages. Key: int64 due time, int64 position of the {@code TIMER} entry.
     * Value: int32 body length, int64 hash of the message's first key (0 if it has none).
     */
    public static final byte TIMER = 'd';

    /**
     * Prefix of half messages. Key: int64 time of the next check, int64 position of the {@code
     * HALF} entry. Value: int32 body length, int64 number of checks so far.
     */
    public static final byte HALF = 'h';

    /**
     * Prefix of the rows that look up a scheduled or half message by its log position. The next
     * byte selects one of two row types:
     *
     * <ul>
     *   <li>An index row locates the message in the index by due time. Key: 0, int64 position.
     *       Value: the prefix {@link #TIMER} or {@link #HALF}, int64 due time, int32 body length.
     *   <li>A copy row preserves the message after its log entry is trimmed. Key: 1, int64
     *       position. Value: the entry body, or empty if the entry was damaged.
     * </ul>
     */
    public static final byte RETAINED = 'r';

    /**
     * Key of the row that tracks the copying of scheduled and half messages to the state table,
     * which precedes a log trim. Value: int64 log position up to which messages have been copied,
     * int64 total size of the copies in bytes.
     */
    public static final byte[] RETAINED_SUMMARY = {'r', 2};

    /** Key of the highest topic number ever assigned, an int64. */
    public static final byte[] LAST_TOPIC_NUMBER = {'n'};

    /** Key of the store time of the last record, an int64. */
    public static final byte[] LAST_TIME = {'s'};

    /** Key of the data settings. Value: the body of the last {@code DATA_SETTINGS} entry. */
    public static final byte[] DATA_SETTINGS = {'D'};

    /**
     * Key of the last strategy barrier, the final record written under the previous replication
     * strategy. Value: int64 position, then the body of the {@code STRATEGY} entry.
     */
    public static final byte[] STRATEGY_BARRIER = {'e'};

    private StateKeys() {}

    /** Returns whether the table has a row with the given prefix. */
    public static boolean exists(StateTable table, byte keyPrefix) {
        byte[] prefix = prefix(keyPrefix);
        boolean[] isFound = {false};
        table.scan(
                prefix,
                prefix,
                (_, _) -> {
                    isFound[0] = true;
                    return false;
                });
        return isFound[0];
    }

    public static byte[] prefix(byte type) {
        return new byte[] {type};
    }

    public static byte[] named(byte type, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[1 + bytes.length];
        key[0] = type;
        System.arraycopy(bytes, 0, key, 1, bytes.length);
        return key;
    }

    public static byte[] queue(byte type, String group, long queue) {
        byte[] bytes = group.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + bytes.length + 1 + Long.BYTES)
                .put(type)
                .put(bytes)
                .put((byte) 0)
                .putLong(queue)
                .array();
    }

    /** Returns the key of a scheduled or half message in the index by due time. */
    public static byte[] due(byte type, DueEntry due) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(type)
                .putLong(due.timeMs())
                .putLong(due.position())
                .array();
    }

    public static DueEntry due(byte[] key) {
        return new DueEntry(number(key, 1), number(key, 1 + Long.BYTES));
    }

    /**
     * Returns the {@link #RETAINED} key for the pending message at a log position: the key of its
     * copy if {@code isCopy} is true, and of its index row otherwise.
     */
    public static byte[] retained(boolean isCopy, long position) {
        return ByteBuffer.allocate(2 + Long.BYTES)
                .put(RETAINED)
                .put((byte) (isCopy ? 1 : 0))
                .putLong(position)
                .array();
    }

    public static QueueKey queueKey(byte[] key) {
        return queueKey(key, key.length);
    }

    /**
     * Decodes the consumer group and queue from a key.
     *
     * @param end the index in the key just after the queue identifier
     */
    public static QueueKey queueKey(byte[] key, int end) {
        int groupLength = end - 2 - Long.BYTES;
        return new QueueKey(
                new String(key, 1, groupLength, StandardCharsets.UTF_8),
                number(key, end - Long.BYTES));
    }

    /** Passes each key with the given prefix, and its value, to the consumer. */
    public static void scan(StateTable table, byte type, BiConsumer<byte[], byte[]> each) {
        byte[] prefix = prefix(type);
        table.scan(
                prefix,
                prefix,
                (key, value) -> {
                    each.accept(key, value);
                    return true;
                });
    }

    public static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    public static long number(byte[] bytes, int at) {
        return ByteBuffer.wrap(bytes).getLong(at);
    }
}
