package io.waystation.wire.jms;

import io.netty.buffer.ByteBufAllocator;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.Serialization;

import org.jspecify.annotations.Nullable;

/**
 * The requests of the JMS protocol. Each constant lists its {@linkplain JmsField request fields}. A
 * response has no fields unless stated. A failed request has no effect unless stated.
 */
public enum JmsOperation {
    /**
     * Opens or resumes a connection. The request fields are {@code CONNECTION} and {@code ATTEMPT},
     * and optionally {@code EPOCH}, {@code LAST_DELIVERY} and {@code SEQUENCE}. {@code SEQUENCE} is
     * the highest sequence number that succeeded; a broker that has no record of it starts a new
     * epoch. The response has {@code EPOCH} and {@code NAME}, which identifies the XA resource
     * manager.
     *
     * <p>A client that needs the vendor syntax sets {@code VENDOR_SYNTAX}. A broker that supports
     * it repeats the flag in its response.
     *
     * <p>A gateway sets {@code HOLDER}, and optionally {@code REDELIVERS} and {@code TIMEOUT_MS},
     * which shortens the heartbeat timeout. Without {@code EPOCH}, it <em>takes over</em> a
     * connection from another holder: the client id, temporary destinations, tokens and prepared
     * branches stay, everything else is released, and sequence numbers start again. The former
     * holder then gets {@link JmsError#CONNECTION_UNKNOWN}. With {@code ORIGIN}, the new
     * connection's messages count as those of the named one for {@code NO_LOCAL}.
     */
    CONNECT(21000, false),

    /**
     * Keeps the connection alive. Send it every few seconds. While the connection has an
     * acknowledgement socket, the response has {@code ACKNOWLEDGED}.
     */
    HEARTBEAT(21001, false),

    /**
     * Closes the connection and frees its resources. Unacknowledged deliveries count as failed, so
     * the client should close its consumers first. If the response is lost, a subsequent {@code
     * CONNECT} may fail with {@link JmsError#CONNECTION_UNKNOWN}.
     */
    DISCONNECT(21002, false),

    /** Claims the client id in the request field {@code CLIENT_ID}. */
    SET_CLIENT_ID(21003, true),

    /**
     * Ensures that the destination in the request field {@code DESTINATION} exists. A temporary
     * destination has a unique name that the client chooses, and belongs to this connection. Any
     * other destination is created only if automatic creation is allowed.
     */
    CREATE_DESTINATION(21004, false),

    /**
     * Deletes the temporary destination in the request field {@code DESTINATION}, if it exists. It
     * must belong to this connection.
     */
    DELETE_DESTINATION(21005, true),

    /**
     * Sends the messages in the request field {@code MESSAGES} atomically. If the optional field
     * {@code TRANSACTION} is set, the broker stages them until {@code COMMIT} or {@code XA_END}.
     *
     * <p>With {@code BATCH}, every refusal is {@link JmsError#BLOCKED}. That holds back the sends
     * {@code AFTER} this one, while the client repeats the messages singly to learn each outcome.
     *
     * <p>A send outside a transaction may have {@code STREAM} and {@code TOKEN}. If the stream's
     * last successful send had the same token, it succeeds and stores nothing.
     *
     * <p>{@code CREDIT} asks whether further sends to these destinations need not wait, for the
     * session in {@code STREAM}. Those then have {@code CREDITED}.
     *
     * <p>A gateway may set {@code MUST_WAIT}, {@code MAY_EXCEED} and {@code UNLIMITED}. From
     * feature level 7, several messages may name the same {@code UPLOAD}, whose body is then stored
     * once.
     */
    SEND(21006, true),

    /**
     * Appends a chunk of a large body to an upload. The request fields are {@code UPLOAD}, {@code
     * BODY} and optionally {@code DESTINATION}. Every chunk except the last must have at least 64
     * KiB. A request without {@code BODY} discards the upload; the client should send one if it
     * could not send the message.
     */
    WRITE_CHUNK(21007, true),

    /**
     * Reads a chunk of a large body. The request has the field {@code INDEX}, and identifies the
     * message by {@code DELIVERY_ID} or, for a browsed message, by {@code DESTINATION} and {@code
     * CURSOR}. The response has the chunk in {@code BODY}.
     */
    READ_CHUNK(21008, false),

    /**
     * Opens a consumer, which initially has no credit. The request fields are {@code CONSUMER},
     * {@code DESTINATION} and optionally {@code SELECTOR}. For a topic, {@code NAME}, {@code
     * DURABLE}, {@code SHARED} and {@code NO_LOCAL} may also be set.
     *
     * <p>With {@code VENDOR_SYNTAX}, the name is a comma-separated list of {@linkplain
     * DestinationPattern patterns}, and a queue of the {@linkplain MessageRoute#BUILT_IN built-in
     * route} is subscribed to its topic.
     */
    OPEN_CONSUMER(21009, true),

    /**
     * Requeues a consumer's prefetched messages like {@link #RECALL}, and closes the consumer. The
     * request fields are {@code CONSUMER} and optionally {@code LAST_DELIVERY}.
     */
    CLOSE_CONSUMER(21010, true),

    /**
     * Grants flow-control credit to a consumer. The request fields are {@code CONSUMER} and
     * optionally {@code COUNT}, {@code BYTES} and {@code DRAIN}. The broker delivers while both the
     * message credit and the byte credit are positive. Each delivery reduces the message credit by
     * one, and the byte credit by the size of its envelope.
     *
     * <p>The request is usually one-way. Otherwise, the broker first delivers messages until the
     * credit is exhausted or no message is available, and then responds. {@code receiveNoWait}
     * relies on this. If {@code DRAIN} is set, both credits are then reset to zero.
     */
    FLOW(21011, false),

    /**
     * Returns a consumer's prefetched messages to the broker. The request fields are {@code
     * CONSUMER} and optionally {@code LAST_DELIVERY}, the last delivery that the application saw.
     * The broker sets the credit to zero, and requeues the later deliveries without increasing
     * their delivery count. The client discards its buffer, and ignores deliveries for the consumer
     * until the response arrives.
     */
    RECALL(21012, true),

    /**
     * Pushes messages from the broker to the client, as a one-way request. Each element of the
     * field {@code ITEMS} has {@code CONSUMER}, {@code DELIVERY_ID}, {@code DELIVERY_COUNT}, {@code
     * MESSAGE} and optionally {@code EXPIRATION}. This expiration overrides the envelope's, because
     * dead letters do not expire. The client acknowledges messages that expire in its buffer.
     *
     * <p>From feature level 7, a gateway gets no body that far exceeds its consumer's byte credit.
     * The envelope then has {@code BODY_LENGTH}, the body is its only chunk, and the item's {@code
     * BYTES} is the credit that the delivery has used.
     */
    DELIVER(21013, false),

    /**
     * Acknowledges the deliveries in the request field {@code DELIVERY_IDS}. The request may be
     * one-way. If the connection does not hold one of the deliveries, the request fails with {@link
     * JmsError#ILLEGAL_STATE}, but the other deliveries are still acknowledged. If {@code EXPIRED}
     * is set, the broker treats the messages as expired instead of consumed. With {@code
     * UNAWAITED}, it may delay the request for a few milliseconds.
     */
    ACKNOWLEDGE(21014, true),

    /**
     * Commits sent messages and acknowledgements atomically. The request fields {@code
     * TRANSACTION}, {@code COUNT}, {@code MESSAGES} and {@code DELIVERY_IDS} are all optional.
     * {@code COUNT} is the number of messages staged by {@code SEND}. {@code MESSAGES} are appended
     * after the staged ones, so a small transaction needs only this request. {@link
     * JmsError#ROLLED_BACK} means that the broker rolled the transaction back instead. After any
     * other error, the client must send {@code ROLLBACK}.
     */
    COMMIT(21015, true),

    /**
     * Discards staged messages and marks deliveries as failed, which increases their delivery count
     * or moves them to the dead-letter queue. The request fields {@code TRANSACTION} and {@code
     * DELIVERY_IDS} are optional. Unknown ids are ignored. A delivery is not counted if, while the
     * connection held it, the broker had no room for a send of that connection.
     */
    ROLLBACK(21016, true),

    /**
     * Deletes a durable subscription of the connection's client id. The request field {@code NAME}
     * is the subscription's name.
     */
    UNSUBSCRIBE(21017, true),

    /**
     * Reads a page of a queue. The request fields are {@code DESTINATION} and optionally {@code
     * SELECTOR}, {@code CURSOR} and {@code COUNT}. The response has {@code ITEMS}, each with {@code
     * MESSAGE}, {@code DELIVERY_COUNT} and {@code CURSOR}. Unless the end was reached, it also has
     * the {@code CURSOR} of the next page. A page may be empty before the end. A gateway also gets
     * the messages that connections hold.
     */
    BROWSE(21018, false),

    /**
     * Starts an XA branch or, if {@code JOIN} is set, joins or resumes it. The request fields are
     * {@code XID} and optionally {@code JOIN} and {@code TIMEOUT_MS}. Until it is prepared, a
     * branch is rolled back when it times out or the connection that started it is lost.
     */
    XA_START(21019, true),

    /**
     * Adds a session's sent messages and acknowledgements to an XA branch. The request has {@code
     * XID}, optionally {@code FAILED}, and the fields of {@link #COMMIT}. If {@code FAILED} is set
     * or the response is {@link JmsError#ROLLED_BACK}, both this work and the branch are rolled
     * back.
     */
    XA_END(21020, true),

    /**
     * Prepares the XA branch in the request field {@code XID}. Any connection may prepare, commit,
     * roll back, forget or recover a branch.
     */
    XA_PREPARE(21021, true),

    /**
     * Commits the XA branch in the request field {@code XID}. The optional field {@code ONE_PHASE}
     * requests a one-phase commit. A {@code TOKEN} works as in {@link #SEND}, and an {@code
     * XA_START} with that token then starts nothing.
     */
    XA_COMMIT(21022, true),

    /** Rolls back the XA branch in the request field {@code XID}. */
    XA_ROLLBACK(21023, true),

    /** Forgets the heuristically completed XA branch in the request field {@code XID}. */
    XA_FORGET(21024, true),

    /**
     * Lists the prepared and heuristically completed XA branches. Each element of the response
     * field {@code ITEMS} has an {@code XID}.
     */
    XA_RECOVER(21025, false),

    /**
     * Runs the {@link JmsCommand} that the request field {@code NAME} names. It is for
     * administrators, unless the command says otherwise, and needs no preceding {@code CONNECT}.
     */
    MANAGE(21026, false),
    /**
     * Gives the deliveries in {@code DELIVERY_IDS} the {@link JmsOutcome} that {@code NAME} names.
     * The optional {@code REASON} explains a dead letter. Unknown ids are ignored.
     */
    SETTLE(21027, true),
    /** Fails unless the user may send to the request field {@code DESTINATION}. */
    CHECK_SEND(21028, false),
    /**
     * Reports the temporary destinations of the connection's user for as long as this socket is
     * open. Each is an element of a {@link #DELIVER} with {@code DESTINATION}, and with {@code
     * DELETED} once it is gone. The existing ones precede the response.
     */
    WATCH_TEMPORARIES(21029, false),

    /**
     * Describes the durable subscription in the request field {@code NAME}. The response has {@code
     * DESTINATION}, {@code SELECTOR}, {@code SHARED} and {@code NO_LOCAL}. This request, {@link
     * #OPEN_CONSUMER} and {@link #UNSUBSCRIBE} may set {@code GLOBAL}.
     */
    DESCRIBE_SUBSCRIPTION(21030, false),

    /**
     * Makes a second socket the <em>acknowledgement socket</em> of the connection in {@code
     * CONNECTION}, whose main socket has the given {@code ATTEMPT}. After the response it carries
     * only delivery ids of eight bytes each, which the client also sends in {@link #ACKNOWLEDGE}.
     * If the connection ends first, the broker acknowledges those that it still holds.
     */
    OPEN_ACKNOWLEDGEMENTS(21031, false),

    /**
     * Reads a page of the destinations that match the {@linkplain DestinationPattern pattern} in
     * {@code DESTINATION}, and that the user may send to or read; of the temporary ones, his own.
     * The request may have {@code CURSOR} and {@code WITH_AGE}. The response has {@code ITEMS},
     * each with {@code DESTINATION} and {@code FIGURES}, and the {@code CURSOR} of the next page
     * unless the end was reached. Feature level 7.
     */
    MEASURE(21045, false);

    private static final JmsOperation[] BY_CODE = new JmsOperation[100];

    static {
        for (JmsOperation operation : values()) {
            BY_CODE[operation.code - CONNECT.code] = operation;
        }
    }

    private final int code;
    private final boolean isSequenced;

    JmsOperation(int code, boolean isSequenced) {
        this.code = code;
        this.isSequenced = isSequenced;
    }

    /** Returns the operation with a request code, or null if there is none. */
    public static @Nullable JmsOperation of(int code) {
        int index = code - CONNECT.code;
        return index >= 0 && index < BY_CODE.length ? BY_CODE[index] : null;
    }

    /** Returns the remoting request code. */
    public int code() {
        return code;
    }

    /**
     * Returns whether the broker deduplicates this request by its {@code SEQUENCE} field, so that a
     * retry takes effect only once.
     */
    public boolean isSequenced() {
        return isSequenced;
    }

    /** Creates an unsigned request frame. */
    public RemotingCommand request(JmsFields fields) {
        return RemotingCommand.request(code, Serialization.BINARY).withBody(fields.encode());
    }

    /**
     * Creates an unsigned request frame whose body can be written to a socket without another copy.
     * The caller must send or release it.
     */
    public RemotingCommand request(JmsFields fields, ByteBufAllocator allocator) {
        Encoding body = new Encoding();
        fields.encodeTo(body);
        return RemotingCommand.request(code, Serialization.BINARY)
                .withBody(body.toBuffer(allocator));
    }
}
