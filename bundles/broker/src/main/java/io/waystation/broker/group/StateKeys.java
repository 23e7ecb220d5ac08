package io.waystation.broker.group;

import io.waystation.spi.store.StateTable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;

/**
 * Keys of the group's durable state; part of the disk format. The first byte is a letter for what
 * it is.
 */
final class StateKeys {
    /** Then the name: a topic, as its entry. */
    static final byte TOPIC = 't';

    /** Then the name: a consumer group, as its entry. */
    static final byte GROUP = 'g';

    /** Then group, 0, int64 queue: int64 offset. */
    static final byte OFFSET = 'o';

    /** Then group, 0, int64 queue: int64 offset of a reset that consumers have yet to adopt. */
    static final byte RESET = 'x';

    /** Then group, 0, int64 queue: name of the client that holds the lock. */
    static final byte LOCK = 'l';

    /** Then group, 0, int64 queue: int64 next offset to give out by POP. */
    static final byte POP_NEXT = 'q';

    /** Then group, 0, int64 queue, int64 offset: a message that a consumer has by POP. */
    static final byte POP_DELIVERY = 'p';

    /** Then group, 0, topic: how the group asks for messages of the topic. */
    static final byte REQUEST_MODE = 'v';

    /**
     * Then int64 due, int64 position of a {@code TIMER}: int32 length of its body, int64 hash of
     * the message's first key (0 without).
     */
    static final byte TIMER = 'd';

    /**
     * Then int64 time of the next check, int64 position of a {@code HALF}: int32 length of its
     * body, int64 checks so far.
     */
    static final byte HALF = 'h';

    /**
     * What the log still has to hold, by position. Then 0, int64 position: letter of its list,
     * int64 due, int32 length of its body. Then 1, int64 position: the body itself, since that part
     * of the log may be gone; empty when it was damaged.
     */
    static final byte RETAINED = 'r';

    /** int64: bodies before this position are copied; int64 bytes of all copies. */
    static final byte[] RETAINED_SUMMARY = {'r', 2};

    /** int64: the highest number a topic ever had. */
    static final byte[] LAST_TOPIC_NUMBER = {'n'};

    /** int64: store time of the last record. */
    static final byte[] LAST_TIME = {'s'};

    /** int64 position, then the body of the last {@code STRATEGY}. */
    static final byte[] STRATEGY_END = {'e'};

    private StateKeys() {}

    static byte[] prefix(byte letter) {
        return new byte[] {letter};
    }

    static byte[] named(byte letter, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[1 + bytes.length];
        key[0] = letter;
        System.arraycopy(bytes, 0, key, 1, bytes.length);
        return key;
    }

    static byte[] queue(byte letter, String group, long queue) {
        byte[] bytes = group.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + bytes.length + 1 + Long.BYTES)
                .put(letter)
                .put(bytes)
                .put((byte) 0)
                .putLong(queue)
                .array();
    }

    /** By time: a timer or a half. */
    static byte[] due(byte letter, Due due) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(letter)
                .putLong(due.timeMs())
                .putLong(due.position())
                .array();
    }

    static Due due(byte[] key) {
        return new Due(number(key, 1), number(key, 1 + Long.BYTES));
    }

    /** By position: what is retained, or its copy. */
    static byte[] retained(boolean isCopy, long position) {
        return ByteBuffer.allocate(2 + Long.BYTES)
                .put(RETAINED)
                .put((byte) (isCopy ? 1 : 0))
                .putLong(position)
                .array();
    }

    static QueueKey queueKey(byte[] key) {
        return queueKey(key, key.length);
    }

    /**
     * @param end where the queue ends in the key
     */
    static QueueKey queueKey(byte[] key, int end) {
        int groupLength = end - 2 - Long.BYTES;
        return new QueueKey(
                new String(key, 1, groupLength, StandardCharsets.UTF_8),
                number(key, end - Long.BYTES));
    }

    /** Calls back with every key of a letter and its value. */
    static void scan(StateTable table, byte letter, BiConsumer<byte[], byte[]> each) {
        byte[] prefix = prefix(letter);
        table.scan(
                prefix,
                prefix,
                (key, value) -> {
                    each.accept(key, value);
                    return true;
                });
    }

    static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] bytes, int at) {
        return ByteBuffer.wrap(bytes).getLong(at);
    }
}
