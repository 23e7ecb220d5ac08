package io.waystation.broker.jms.store;

import io.waystation.broker.group.JmsLog;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The kinds of JMS row; part of the disk format. A key is {@code 'J'}, the table's letter and the
 * listed parts as int64. A value is a {@link RowWriter} sequence, to which later formats may
 * append.
 */
public enum Table {
    /** No parts: the format version. Present once the group has served as the JMS home. */
    FORMAT('v'),
    /** No parts: an upper bound of the ids in use. */
    ID_LIMIT('i'),
    /** Destination: kind, name, owning connection, settings. */
    DESTINATION('d'),
    /** Subscription: destination, flags, client id, name, selector, owning connection. */
    SUBSCRIPTION('s'),
    /** Subscription: its counters. */
    COUNTERS('n'),
    /** Subscription: empty. It was deleted, and its messages are still being removed. */
    DELETED('g'),
    /**
     * The client's connection id as text: number, id, user, epoch, attempt, client id, lost time.
     */
    CONNECTION('c'),
    /** The same, for a connection that has lost its resources. */
    LOST_CONNECTION('l'),
    /** Time of the loss, connection: the client's connection id. */
    LOST_BY_TIME('o'),
    /** Connection: its highest executed sequence. */
    SEQUENCE('u'),
    /**
     * Connection, sequence: code and text of the error that the request ended with; or 0 and the
     * first of the sequences up to this one that never arrived.
     */
    FAILURE('e'),
    /** Connection, consumer number: subscription, selector. */
    CONSUMER('k'),
    /** Subscription, order: a message that can be delivered. */
    AVAILABLE('q'),
    /** Subscription, due time, order: a delayed message. */
    SCHEDULED('w'),
    /** Subscription, expiration, order: empty. Indexes {@link #AVAILABLE}. */
    EXPIRY('x'),
    /** Delivery: owning connection or branch, consumer number, subscription, message. */
    DELIVERY('a'),
    /** Local transaction: connection, the client's transaction number. */
    TRANSACTION('t'),
    /** XA branch: Xid, connection, user, start time, deadline, state. */
    BRANCH('y'),
    /** Local transaction or branch, serial number: message, due time, subscriptions. */
    STAGED('z'),
    /** Connection, upload number, index: the chunk's payload, its length. */
    UPLOAD('p'),
    /** A bridge's subscription, queue of its RocketMQ topic: the next offset to import. */
    IMPORT_OFFSET('r'),
    /** Log position: payload id, length, reference count, ids of its chunks. Holds retention. */
    PAYLOAD('b'),
    /** No parts: the approximate log bytes of all payloads. */
    PAYLOAD_BYTES('h'),
    /** Payload id: its log position, if it was relocated. */
    RELOCATED('f'),

    /**
     * A quarantined tail's fingerprint: the number of the first message that is not republished
     * yet. No parts: fingerprint, number, bytes and chunks of the large message that is being
     * republished.
     */
    REPUBLISHED('R');

    private static final int PREFIX_LENGTH = 2;

    private final byte letter;

    Table(char letter) {
        this.letter = (byte) letter;
    }

    /** Returns a key, or with fewer parts a key prefix. */
    public byte[] key(long... parts) {
        ByteBuffer key = ByteBuffer.allocate(PREFIX_LENGTH + parts.length * Long.BYTES);
        key.put(JmsLog.KEY_PREFIX).put(letter);
        for (long part : parts) {
            key.putLong(part);
        }
        return key.array();
    }

    /** Returns a key that ends in text, whose length the caller has limited. */
    public byte[] key(String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(PREFIX_LENGTH + text.length).put(key()).put(text).array();
    }

    /** Returns whether a JMS key belongs to this table. */
    public boolean contains(byte[] key) {
        return key[1] == letter;
    }

    static long part(byte[] key, int index) {
        return ByteBuffer.wrap(key).getLong(PREFIX_LENGTH + index * Long.BYTES);
    }
}
