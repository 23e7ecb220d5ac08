package io.waystation.wire.jms;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.Serialization;

import org.jspecify.annotations.Nullable;

/**
 * The requests of the JMS protocol. Each lists its {@linkplain JmsField fields}, optional ones in
 * brackets. A response has no fields unless stated. A failed request has no effect unless stated.
 */
public enum JmsOperation {
    /**
     * Opens or resumes a connection: {@code CONNECTION, ATTEMPT, [EPOCH, LAST_DELIVERY, SEQUENCE]}.
     * The sequence is the highest that succeeded; a broker that has lost it starts a new epoch.
     * Returns {@code EPOCH} and {@code NAME}, which identifies the XA resource manager.
     */
    CONNECT(21000, false),

    /** Keeps the connection alive. Send it every few seconds. */
    HEARTBEAT(21001, false),

    /**
     * Closes the connection and frees its resources. Remaining deliveries count as failed, so close
     * consumers first. If the response is lost, {@code CONNECT} may fail with {@link
     * JmsError#CONNECTION_UNKNOWN}.
     */
    DISCONNECT(21002, false),

    /** Claims a client id: {@code CLIENT_ID}. */
    SET_CLIENT_ID(21003, true),

    /**
     * Ensures that a destination exists: {@code DESTINATION}. A temporary one, whose unique name
     * the client chooses, belongs to this connection. Others are created as on first use, if
     * allowed.
     */
    CREATE_DESTINATION(21004, true),

    /** Deletes a temporary destination of this connection, if it exists: {@code DESTINATION}. */
    DELETE_DESTINATION(21005, true),

    /**
     * Sends messages, all or none: {@code MESSAGES, [TRANSACTION]}. With a transaction number they
     * are staged until {@code COMMIT} or {@code XA_END}.
     */
    SEND(21006, true),

    /**
     * Appends a chunk, of at least 64 KiB unless it is the last, to an upload: {@code UPLOAD, BODY,
     * [DESTINATION]}. Without {@code BODY} it discards the upload, which the client should do when
     * the message could not be sent.
     */
    WRITE_CHUNK(21007, true),

    /**
     * Reads a chunk: {@code INDEX} and either {@code DELIVERY_ID} or, for a browsed message, {@code
     * DESTINATION, CURSOR}. Returns {@code BODY}.
     */
    READ_CHUNK(21008, false),

    /**
     * Opens a consumer without credit: {@code CONSUMER, DESTINATION, [SELECTOR]}, and for a topic
     * {@code [NAME, DURABLE, SHARED, NO_LOCAL]}.
     */
    OPEN_CONSUMER(21009, true),

    /**
     * Recalls prefetched messages like {@link #RECALL}, and closes the consumer: {@code CONSUMER,
     * [LAST_DELIVERY]}.
     */
    CLOSE_CONSUMER(21010, true),

    /**
     * Adds credit: {@code CONSUMER, [COUNT, BYTES, DRAIN]}. The broker delivers while both credits
     * are positive; a delivery costs 1 and the length of its envelope. Usually one-way. Otherwise
     * the response follows the deliveries, once the credit is used up or no message is available,
     * as {@code receiveNoWait} needs. With {@code DRAIN} both credits are then set to zero.
     */
    FLOW(21011, false),

    /**
     * Takes back prefetched messages: {@code CONSUMER, [LAST_DELIVERY]}. Sets the credit to zero
     * and returns, uncounted, the consumer's deliveries after the last one that the application
     * saw. The client discards its buffer and all deliveries for the consumer until the response.
     */
    RECALL(21012, true),

    /**
     * Pushes messages from the broker, one-way: {@code ITEMS}, each with {@code CONSUMER,
     * DELIVERY_ID, DELIVERY_COUNT, MESSAGE, [EXPIRATION]}. This expiration overrides the
     * envelope's, since dead letters do not expire. The client acknowledges messages that expire in
     * its buffer.
     */
    DELIVER(21013, false),

    /**
     * Acknowledges deliveries: {@code DELIVERY_IDS}. May be one-way. Fails with {@link
     * JmsError#ILLEGAL_STATE} if the connection does not hold one; the others are acknowledged.
     */
    ACKNOWLEDGE(21014, true),

    /**
     * Commits atomically: {@code [TRANSACTION, COUNT, MESSAGES, DELIVERY_IDS]}. {@code COUNT} is
     * the number of messages staged by {@code SEND}; {@code MESSAGES} follow them, so a small
     * transaction is one request. {@link JmsError#ROLLED_BACK} means that the broker did a {@code
     * ROLLBACK} instead; after any other error the client must send one.
     */
    COMMIT(21015, true),

    /**
     * Discards staged messages and returns deliveries as failed, which raises their delivery count
     * or dead-letters them: {@code [TRANSACTION, DELIVERY_IDS]}. Unknown ids are ignored.
     */
    ROLLBACK(21016, true),

    /** Deletes a durable subscription of the connection's client id: {@code NAME}. */
    UNSUBSCRIBE(21017, true),

    /**
     * Reads a page of a queue: {@code DESTINATION, [SELECTOR, CURSOR, COUNT]}. Returns {@code
     * ITEMS}, each with {@code MESSAGE, DELIVERY_COUNT, CURSOR}, and, unless the end was reached,
     * the {@code CURSOR} of the next page. A page may be empty before the end.
     */
    BROWSE(21018, false),

    /**
     * Starts an XA branch, or with {@code JOIN} joins or resumes it: {@code XID, [JOIN,
     * TIMEOUT_MS]}. Until it is prepared, a branch is rolled back when it times out or the
     * connection that started it is lost.
     */
    XA_START(21019, true),

    /**
     * Moves work to a branch: {@code XID, [FAILED]} and the fields of {@link #COMMIT}. With {@code
     * FAILED}, or on {@link JmsError#ROLLED_BACK}, the work and the branch are rolled back.
     */
    XA_END(21020, true),

    /**
     * Prepares a branch: {@code XID}. Prepare, commit, rollback, forget and recover work from any
     * connection.
     */
    XA_PREPARE(21021, true),

    /** Commits a branch: {@code XID, [ONE_PHASE]}. */
    XA_COMMIT(21022, true),

    /** Rolls a branch back: {@code XID}. */
    XA_ROLLBACK(21023, true),

    /** Forgets a heuristically completed branch: {@code XID}. */
    XA_FORGET(21024, true),

    /** Returns {@code ITEMS} with the {@code XID} of prepared and heuristically ended branches. */
    XA_RECOVER(21025, false),

    /** Runs the {@link JmsCommand} in {@code NAME}. For administrators; needs no connection. */
    MANAGE(21026, false);

    private static final JmsOperation[] ALL = values();

    private final int code;
    private final boolean isSequenced;

    JmsOperation(int code, boolean isSequenced) {
        this.code = code;
        this.isSequenced = isSequenced;
    }

    /** Returns the operation with a request code, or null if there is none. */
    public static @Nullable JmsOperation of(int code) {
        int index = code - CONNECT.code;
        return index >= 0 && index < ALL.length ? ALL[index] : null;
    }

    /** Returns the remoting request code. Codes are consecutive in declaration order. */
    public int code() {
        return code;
    }

    /** Returns whether a {@code SEQUENCE} makes this request take effect only once. */
    public boolean isSequenced() {
        return isSequenced;
    }

    /** Creates an unsigned request frame. */
    public RemotingCommand request(JmsFields fields) {
        return RemotingCommand.request(code, Serialization.BINARY).withBody(fields.encode());
    }
}
