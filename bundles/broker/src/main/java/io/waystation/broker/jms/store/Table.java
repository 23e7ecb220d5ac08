package io.waystation.broker.jms.store;

import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.group.format.Pins;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The kinds of JMS rows in the state table. They are part of the disk format. A key consists of
 * {@code 'J'}, the table's letter, and the key parts that each constant lists, encoded as int64. A
 * value is a sequence of fields written by {@link RowWriter}. Later format versions may append
 * fields.
 */
public enum Table {
    /**
     * Key: no parts. Value: the format version. The row exists only in a broker group that stores
     * or has stored the JMS state.
     */
    FORMAT('v'),
    /** Key: no parts. Value: an upper bound of the ids in use. */
    ID_LIMIT('i'),
    /**
     * Key: destination id. Value: kind, name, owning connection, four settings and optionally a bit
     * mask of those that are set on the destination itself.
     */
    DESTINATION('d'),

    /** Key: the id of a permanent destination. Value: whether it may be deleted when idle. */
    ORIGIN('A'),
    /**
     * Key: subscription id. Value: destination, flags, client id, name, selector, owning
     * connection. From feature level 7, a topic may have one that is its schedule.
     */
    SUBSCRIPTION('s'),
    /**
     * Key: subscription id. Value: the subscription's message counters. The number of dropped
     * messages follows unless it is 0.
     */
    COUNTERS('n'),

    /**
     * Key: the id of a durable subscription that can expire. Value: the time since which it has had
     * no consumer.
     */
    OFFLINE('O'),
    /**
     * Key: subscription id. Value: empty. Marks a deleted subscription whose messages are still
     * being removed.
     */
    DELETED('g'),

    /**
     * The nameless destination of subscriptions that can be undeleted. Key and value are as in
     * {@link #DESTINATION}.
     */
    HOLDER('H'),

    /**
     * Key: holder id. Value: time of the deletion, name of the subscription if only that was
     * deleted, linked topic, whether it is being undeleted. From feature level 7, the id of a purge
     * may follow.
     */
    UNDELETABLE('T'),

    /**
     * Key: no parts. Value: the payload ids of the messages that the latest step of a permanent
     * purge has removed, as differences. Only the quarantine reads it, to tell them from delivered
     * messages. Feature level 7.
     */
    LAST_PURGED('X'),

    /**
     * Key: subscription id. Value: the subscription that an undelete merged it into, which takes
     * its retried dead letters.
     */
    SUCCESSOR('M'),
    /**
     * A JMS connection. Key: the connection id that the client chose, as text. Value: the
     * connection number, connection id, user name, epoch, number of the latest connection attempt,
     * JMS client id, and the time at which the connection was lost (0 while it is active).
     */
    CONNECTION('c'),
    /**
     * A timed-out connection whose resources have been released. Key and value are as in {@link
     * #CONNECTION}.
     */
    LOST_CONNECTION('l'),
    /**
     * An index of {@link #LOST_CONNECTION} by time. Key: the time at which the connection was lost,
     * connection number. Value: the connection id that the client chose.
     */
    LOST_BY_TIME('o'),
    /**
     * Key: connection number. Value: the highest sequence number that the connection has executed.
     */
    SEQUENCE('u'),
    /**
     * Key: connection number, sequence number. Value: the error code and text of the failed
     * request. A row can also represent a range of requests that never arrived. Its key then holds
     * the last sequence number of the range, and its value is 0 followed by the first sequence
     * number.
     */
    FAILURE('e'),
    /**
     * Key: connection number, stream. Value: the token of its last successful send. From release
     * 2.0.0 on, the prefix, first and last number of each {@linkplain StreamTokens run} follow,
     * which 1.2.0 ignores. It also never reads the rows beyond the last stream, which have the runs
     * that streams have displaced.
     */
    STREAM_TOKEN('N'),
    /**
     * Key: connection number, consumer number. Value: subscription id, selector. These may follow:
     * the exclusive rank, and the number of its {@link #QUEUE_SET} if it has one.
     */
    CONSUMER('k'),

    /**
     * A consumer of several queues. Key: connection number, consumer number. Value: patterns,
     * selector, whether it is exclusive.
     */
    QUEUE_SET('Q'),

    /** Key: subscription id. Value: the patterns of the topics that feed it. */
    SOURCES('S'),
    /** Key: subscription id, sort order. Value: a message that is ready for delivery. */
    AVAILABLE('q'),
    /**
     * A {@linkplain PackedTable pack} of messages that are ready for delivery, of one priority and
     * numbered by sort order. Key: subscription id, the last sort order.
     */
    RUN('L'),
    /**
     * Key: a queue's subscription id, an index key without its six lowest bits, the first sort
     * order of a {@link #RUN} that has a message with such a key. Value: empty.
     */
    RUN_INDEX('J'),
    /** Key: subscription id, due time, sort order. Value: a delayed message. */
    SCHEDULED('w'),
    /**
     * Key: subscription id, expiration time, sort order. Value: empty. Indexes {@link #AVAILABLE}.
     * The key of a {@link #RUN} has its earliest expiration time, its first sort order, and then 0.
     */
    EXPIRY('x'),

    /**
     * Key: a queue's subscription id, the index key of a message id or correlation id, sort order.
     * Value: empty. Indexes {@link #AVAILABLE}.
     */
    INDEX('I'),

    /**
     * Key: no parts. Value: the id at which {@link #INDEX} was enabled, and the subscription id and
     * sort order up to which older messages have been added to it.
     */
    INDEX_PROGRESS('B'),
    /**
     * Key: delivery id. Value: owning connection or XA branch, consumer number, subscription id,
     * message.
     */
    DELIVERY('a'),
    /**
     * A {@linkplain PackedTable pack} of first deliveries that connections hold, numbered by
     * delivery id. Key: the last delivery id.
     */
    DELIVERY_RANGE('D'),
    /** Key: local transaction id. Value: connection number, the client's transaction number. */
    TRANSACTION('t'),
    /**
     * Key: XA branch id. Value: Xid, connection number, user, start time, deadline, state and
     * optionally the numbers of any gateway connections that have joined, and whether a client may
     * replay it.
     */
    BRANCH('y'),
    /**
     * An uncommitted send. Key: local transaction or XA branch id, serial number. Value: message,
     * due time, subscriptions.
     */
    STAGED('z'),

    /**
     * A send whose transaction has ended, and that its subscriptions still await. Key: sequence
     * number, serial number, 1 if it is committed or else 0. Value: as in {@link #STAGED}.
     */
    FAN_OUT('F'),
    /**
     * Key: connection number, upload number, chunk index. Value: the chunk's payload id and length.
     */
    UPLOAD('p'),
    /**
     * The import progress of a bridge. Key: the bridge's subscription id, the internal id of a
     * queue of its RocketMQ topic. Value: the next offset to import.
     */
    IMPORT_OFFSET('r'),
    /**
     * Key: log position. Value: payload id, length, reference count, chunk ids. The row {@linkplain
     * Pins pins} the entry at that position.
     */
    PAYLOAD(Pins.JMS_PAYLOAD_TABLE),
    /**
     * A {@linkplain PackedTable pack} of payloads without chunks, numbered by log position, each
     * with its length and reference count. Key: the last position. The row pins their entries.
     */
    PAYLOAD_LIST(Pins.JMS_PAYLOAD_LIST_TABLE),
    /** Key: no parts. Value: the approximate size of all payloads in the log, in bytes. */
    PAYLOAD_BYTES('h'),
    /** Key: payload id. Value: the new log position of a relocated payload. */
    RELOCATED('f'),

    /**
     * The progress of republishing a truncated log tail from the quarantine. Key: the tail's
     * fingerprint. Value: the index of the next message to republish.
     *
     * <p>An additional row, whose key has no parts, tracks the upload of a large message. Its value
     * is the tail's fingerprint, the message index, the number of bytes uploaded so far, and the
     * chunk ids.
     */
    REPUBLISHED('R'),

    /**
     * Key: policy id. Value: pattern, number of settings, and the key and value of each as text.
     */
    POLICY('P'),

    /**
     * A message route, from feature level 7. Key: its id. Value, all as text: name, source, the
     * targets with commas between them, mode, selector.
     */
    ROUTE('W'),

    /**
     * The deduplication key of an uncommitted send. Key: its serial number. Value: destination id,
     * the key's hash in two parts, the window. Since release 1.2.0, a hash of the body follows,
     * which 1.1.0 ignores.
     */
    UNCOMMITTED_KEY('U'),

    /**
     * Key: destination id, the hash of a deduplication key in two parts. Value: the times of the
     * send and of the row's expiry. Since release 1.2.0, an id and a hash of the body follow, which
     * 1.1.0 ignores. The row whose hash is 0 voids the destination's rows with a lower id or none.
     */
    SENT_KEY('K'),

    /** Key: expiry time, and the key of a {@link #SENT_KEY}. Value: empty. */
    SENT_KEY_EXPIRY('E');

    private static final int PREFIX_LENGTH = 2;

    private final byte letter;

    Table(char letter) {
        this.letter = (byte) letter;
    }

    /**
     * Returns the key of a row in this table. If only the leading parts are given, the result is a
     * key prefix.
     */
    public byte[] key(long... parts) {
        ByteBuffer key = ByteBuffer.allocate(PREFIX_LENGTH + parts.length * Long.BYTES);
        key.put(JmsEntries.KEY_PREFIX).put(letter);
        for (long part : parts) {
            key.putLong(part);
        }
        return key.array();
    }

    /**
     * Returns the key of the row that a name identifies in this table. The caller must limit the
     * length of the name.
     */
    public byte[] key(String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(PREFIX_LENGTH + text.length).put(key()).put(text).array();
    }

    /** Returns whether a JMS key belongs to this table. */
    public boolean contains(byte[] key) {
        return key[1] == letter;
    }

    static byte letterOf(byte[] key) {
        return key[1];
    }

    static long part(byte[] key, int index) {
        return ByteBuffer.wrap(key).getLong(PREFIX_LENGTH + index * Long.BYTES);
    }
}
