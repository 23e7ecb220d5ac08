package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * A typed key of {@link JmsFields}. Tags are part of the wire and disk formats and are never
 * reused. Times are milliseconds since 1970. An absent flag is false. Immutable.
 *
 * @param <T> the type of the value
 */
public final class JmsField<T> {
    private static final @Nullable JmsField<?>[] BY_TAG = new JmsField<?>[256];

    /** The destination of a message or request. */
    public static final JmsField<JmsAddress> DESTINATION =
            define(1, "DESTINATION", FieldType.ADDRESS);

    /** {@code JMSMessageID}, including its {@code ID:} prefix. */
    public static final JmsField<String> MESSAGE_ID = define(2, "MESSAGE_ID", FieldType.TEXT);

    /** The {@code JMSTimestamp} header. */
    public static final JmsField<Long> TIMESTAMP = define(3, "TIMESTAMP", FieldType.LONG);

    /** The {@code JMSPriority} header, from 0 to 9. The default is 4. */
    public static final JmsField<Integer> PRIORITY = define(4, "PRIORITY", FieldType.INT);

    /**
     * True if the delivery mode is {@code NON_PERSISTENT}. The broker stores messages of both
     * modes.
     */
    public static final JmsField<Boolean> NON_PERSISTENT =
            define(5, "NON_PERSISTENT", FieldType.FLAG);

    /** The {@code JMSExpiration} header. If it is absent or 0, the message never expires. */
    public static final JmsField<Long> EXPIRATION = define(6, "EXPIRATION", FieldType.LONG);

    /**
     * The {@code JMSDeliveryTime} header. Set it only on a delayed message, so that clock skew
     * cannot delay other messages.
     */
    public static final JmsField<Long> DELIVERY_TIME = define(7, "DELIVERY_TIME", FieldType.LONG);

    /** The {@code JMSCorrelationID} header. A binary correlation id is stored as Latin-1 text. */
    public static final JmsField<String> CORRELATION_ID =
            define(8, "CORRELATION_ID", FieldType.TEXT);

    /** The {@code JMSReplyTo} header. */
    public static final JmsField<JmsAddress> REPLY_TO = define(10, "REPLY_TO", FieldType.ADDRESS);

    /** The {@code JMSType} header. */
    public static final JmsField<String> TYPE = define(11, "TYPE", FieldType.TEXT);

    /** Message properties, including {@code JMSXGroupID}; see {@link JmsValues} for the types. */
    public static final JmsField<Map<String, @Nullable Object>> PROPERTIES =
            define(12, "PROPERTIES", FieldType.MAP);

    /** The type of the body, as a {@link JmsBodyType} constant. The default is {@code NONE}. */
    public static final JmsField<Integer> BODY_TYPE = define(13, "BODY_TYPE", FieldType.INT);

    /** The message body, or one chunk of a large body. Absent if the body is null. */
    public static final JmsField<byte[]> BODY = define(14, "BODY", FieldType.BYTES);

    /** The client-assigned id of a chunked upload, which transfers a large message body. */
    public static final JmsField<Long> UPLOAD = define(15, "UPLOAD", FieldType.LONG);

    /** The total size of a chunked body in bytes. */
    public static final JmsField<Integer> BODY_LENGTH = define(16, "BODY_LENGTH", FieldType.INT);

    /** A random connection id chosen by the client, at most 64 characters. */
    public static final JmsField<String> CONNECTION = define(32, "CONNECTION", FieldType.TEXT);

    /**
     * The number of the connection attempt. It increases with every {@code CONNECT}, so that the
     * broker can reject requests from the connection's older sockets.
     */
    public static final JmsField<Long> ATTEMPT = define(33, "ATTEMPT", FieldType.LONG);

    /**
     * The connection's epoch. It starts at 1, and increases whenever the broker loses or discards
     * the connection's state, such as its consumers and temporary destinations.
     */
    public static final JmsField<Long> EPOCH = define(34, "EPOCH", FieldType.LONG);

    /** The sequence number by which the broker deduplicates a retried request. */
    public static final JmsField<Long> SEQUENCE = define(35, "SEQUENCE", FieldType.LONG);

    /** The JMS client id. */
    public static final JmsField<String> CLIENT_ID = define(36, "CLIENT_ID", FieldType.TEXT);

    /** The client-assigned number that identifies a consumer within its connection. */
    public static final JmsField<Long> CONSUMER = define(37, "CONSUMER", FieldType.LONG);

    /** The client-assigned number of a transaction whose messages are staged on the broker. */
    public static final JmsField<Long> TRANSACTION = define(38, "TRANSACTION", FieldType.LONG);

    /** One encoded message envelope (headers, properties and body). */
    public static final JmsField<byte[]> MESSAGE = define(39, "MESSAGE", FieldType.BYTES);

    /** A list of encoded message envelopes. */
    public static final JmsField<List<byte[]>> MESSAGES =
            define(40, "MESSAGES", FieldType.BYTES_LIST);

    /**
     * A list of nested field sets, such as one per delivered message. A nested set must not itself
     * contain such a list.
     */
    public static final JmsField<List<JmsFields>> ITEMS = define(41, "ITEMS", FieldType.RECORDS);

    /** Identifies one delivery attempt. Positive and increasing, also across failovers. */
    public static final JmsField<Long> DELIVERY_ID = define(42, "DELIVERY_ID", FieldType.LONG);

    /** The ids of the deliveries that a request acknowledges, commits or rolls back. */
    public static final JmsField<long[]> DELIVERY_IDS = define(43, "DELIVERY_IDS", FieldType.LONGS);

    /**
     * The id of the last delivery that the client keeps for processing. The broker requeues all
     * later deliveries. Absent or 0 if the client keeps none.
     */
    public static final JmsField<Long> LAST_DELIVERY = define(44, "LAST_DELIVERY", FieldType.LONG);

    /** {@code JMSXDeliveryCount}: 1 for the first delivery. */
    public static final JmsField<Integer> DELIVERY_COUNT =
            define(45, "DELIVERY_COUNT", FieldType.INT);

    /** A message selector; absent or blank for none. */
    public static final JmsField<String> SELECTOR = define(46, "SELECTOR", FieldType.TEXT);

    /** The name of a subscription or resource manager. */
    public static final JmsField<String> NAME = define(47, "NAME", FieldType.TEXT);

    /** True if the subscription outlives its consumers. */
    public static final JmsField<Boolean> DURABLE = define(48, "DURABLE", FieldType.FLAG);

    /** True if the subscription may have several consumers. */
    public static final JmsField<Boolean> SHARED = define(49, "SHARED", FieldType.FLAG);

    /** True if the subscription skips messages from its own connection or client id. */
    public static final JmsField<Boolean> NO_LOCAL = define(50, "NO_LOCAL", FieldType.FLAG);

    /**
     * A number of messages, such as a flow-control credit or a page size. Its meaning depends on
     * the operation.
     */
    public static final JmsField<Integer> COUNT = define(51, "COUNT", FieldType.INT);

    /** A number of bytes, such as a consumer's flow-control credit. */
    public static final JmsField<Long> BYTES = define(52, "BYTES", FieldType.LONG);

    /**
     * True if the broker must cancel the consumer's remaining flow-control credit after delivering
     * the available messages.
     */
    public static final JmsField<Boolean> DRAIN = define(53, "DRAIN", FieldType.FLAG);

    /** An opaque position in a queue or list. */
    public static final JmsField<Long> CURSOR = define(54, "CURSOR", FieldType.LONG);

    /** The zero-based index of a chunk of a large message body. */
    public static final JmsField<Integer> INDEX = define(55, "INDEX", FieldType.INT);

    /**
     * The id of an XA transaction branch. It is encoded as the format id (int32), the length of the
     * global transaction id (int8), the global transaction id and the branch qualifier.
     */
    public static final JmsField<byte[]> XID = define(56, "XID", FieldType.BYTES);

    /** True if an XA start has the flag {@code TMJOIN} or {@code TMRESUME}. */
    public static final JmsField<Boolean> JOIN = define(57, "JOIN", FieldType.FLAG);

    /** True if an XA end has the flag {@code TMFAIL}. */
    public static final JmsField<Boolean> FAILED = define(58, "FAILED", FieldType.FLAG);

    /** True for a one-phase XA commit ({@code TMONEPHASE}). */
    public static final JmsField<Boolean> ONE_PHASE = define(59, "ONE_PHASE", FieldType.FLAG);

    /** The timeout of an unprepared XA branch; absent or 0 for five minutes. */
    public static final JmsField<Long> TIMEOUT_MS = define(60, "TIMEOUT_MS", FieldType.LONG);

    /** An opaque token with which the client continues an unfinished management command. */
    public static final JmsField<long[]> CONTINUATION = define(61, "CONTINUATION", FieldType.LONGS);

    /** The figures of a destination, as {@link JmsFigures} encodes them. */
    public static final JmsField<long[]> FIGURES = define(80, "FIGURES", FieldType.LONGS);

    /**
     * How long a request that sends messages has waited for room in a full destination. A client
     * that sets it accepts the response {@link JmsError#BLOCKED}.
     */
    public static final JmsField<Long> BLOCKED_MS = define(90, "BLOCKED_MS", FieldType.LONG);

    /**
     * The {@code SEQUENCE} of an earlier send that this one must not overtake. If that send was
     * {@link JmsError#BLOCKED}, so is this one.
     */
    public static final JmsField<Long> AFTER = define(91, "AFTER", FieldType.LONG);

    /** True if the acknowledged messages expired before they reached the application. */
    public static final JmsField<Boolean> EXPIRED = define(92, "EXPIRED", FieldType.FLAG);

    /** True if a connection uses, or a consumer's destination is written in, the vendor syntax. */
    public static final JmsField<Boolean> VENDOR_SYNTAX =
            define(110, "VENDOR_SYNTAX", FieldType.FLAG);

    /** True if a consumer wants to be the only one that receives from its queue or subscription. */
    public static final JmsField<Boolean> EXCLUSIVE = define(111, "EXCLUSIVE", FieldType.FLAG);

    /** The recent producers of a destination, as nested field sets. */
    public static final JmsField<List<JmsFields>> PRODUCERS =
            define(112, "PRODUCERS", FieldType.RECORDS);

    /**
     * True in an envelope, or in a request for all its envelopes, if a duplicate window must not
     * drop the message, because its sender only moves it.
     */
    public static final JmsField<Boolean> NEVER_REPEAT =
            define(113, "NEVER_REPEAT", FieldType.FLAG);

    /**
     * True in a {@code SEND} whose messages are independent of each other, and in the response to
     * {@code CONNECT} if the broker accepts such requests.
     */
    public static final JmsField<Boolean> BATCH = define(114, "BATCH", FieldType.FLAG);

    /** A random number other than 0 that identifies the gateway's end of a connection. */
    public static final JmsField<Long> HOLDER = define(115, "HOLDER", FieldType.LONG);

    /**
     * True if the client itself delivers the messages of a rolled-back transaction again, as long
     * as their consumer is open.
     */
    public static final JmsField<Boolean> REDELIVERS = define(116, "REDELIVERS", FieldType.FLAG);

    /**
     * Identifies a sequence of sends within a connection. Numbers that are equal modulo {@link
     * JmsProtocol#STREAMS_MAX} share their token.
     */
    public static final JmsField<Long> STREAM = define(117, "STREAM", FieldType.LONG);

    /**
     * Identifies a send within its stream; at most {@link JmsProtocol#NAME_CHARS_MAX} characters.
     */
    public static final JmsField<String> TOKEN = define(118, "TOKEN", FieldType.TEXT);

    /**
     * Why a client has rejected a message; at most {@link JmsProtocol#REASON_CHARS_MAX} characters.
     */
    public static final JmsField<String> REASON = define(119, "REASON", FieldType.TEXT);

    /** True if a consumer or a transaction holds a browsed message. */
    public static final JmsField<Boolean> HELD = define(130, "HELD", FieldType.FLAG);

    /** True if a destination no longer exists. */
    public static final JmsField<Boolean> DELETED = define(120, "DELETED", FieldType.FLAG);

    /** True if a shared subscription belongs to no client id, although the connection has one. */
    public static final JmsField<Boolean> GLOBAL = define(121, "GLOBAL", FieldType.FLAG);

    /**
     * True if nobody would learn that a send was refused. The sender repeats it after {@link
     * JmsError#FULL}, so messages that can never fit get {@link JmsError#LIMIT_EXCEEDED}.
     */
    public static final JmsField<Boolean> MUST_WAIT = define(122, "MUST_WAIT", FieldType.FLAG);

    /** True if a gateway's send may exceed its destinations' limits, by a bounded amount. */
    public static final JmsField<Boolean> MAY_EXCEED = define(123, "MAY_EXCEED", FieldType.FLAG);

    /**
     * True if a gateway cannot keep a send that its client will not repeat, because it is stopping
     * or short of memory. Neither the limits of destinations nor rate limits apply then.
     */
    public static final JmsField<Boolean> UNLIMITED = define(124, "UNLIMITED", FieldType.FLAG);

    /** The connection in whose name a gateway's second connection sends. */
    public static final JmsField<String> ORIGIN = define(125, "ORIGIN", FieldType.TEXT);

    /** True if a selector converts strings for comparisons with other types. Feature level 7. */
    public static final JmsField<Boolean> CONVERT_STRINGS =
            define(126, "CONVERT_STRINGS", FieldType.FLAG);

    /** How many ids the broker has read from the connection's acknowledgement socket. */
    public static final JmsField<Long> ACKNOWLEDGED = define(127, "ACKNOWLEDGED", FieldType.LONG);

    /**
     * True in a {@code SEND} that asks for credit, and in its response if each of its destinations
     * has room for a session's {@linkplain JmsProtocol#UNCONFIRMED_SENDS_MAX unconfirmed sends}.
     */
    public static final JmsField<Boolean> CREDIT = define(128, "CREDIT", FieldType.FLAG);

    /**
     * True in a {@code SEND} that has returned to the application on credit. It may exceed its
     * destinations' limits by a bounded amount, and beyond that is {@link JmsError#BLOCKED} for
     * some seconds whatever the policy is.
     */
    public static final JmsField<Boolean> CREDITED = define(129, "CREDITED", FieldType.FLAG);

    /** Marks a request whose client does not wait, so that it can share a later one's commit. */
    public static final JmsField<Boolean> UNAWAITED = define(131, "UNAWAITED", FieldType.FLAG);

    /**
     * Marks a quarantined envelope whose message was purged. It is the time until which the purge
     * can be undone, or 0 if it is final. It is never stored. Feature level 7.
     */
    public static final JmsField<Long> PURGED_UNTIL = define(132, "PURGED_UNTIL", FieldType.LONG);

    /** An opaque reference to a listed scheduled message, with which its body can be read. */
    public static final JmsField<long[]> SCHEDULED_ROW =
            define(160, "SCHEDULED_ROW", FieldType.LONGS);

    /** True if {@link #FIGURES} must include the age, for which the broker may read its store. */
    public static final JmsField<Boolean> WITH_AGE = define(150, "WITH_AGE", FieldType.FLAG);

    /** In an envelope, the name of the protocol that can read {@link #ORIGINAL}. */
    public static final JmsField<String> PROTOCOL = define(17, "PROTOCOL", FieldType.TEXT);

    /** In an envelope, what its other fields cannot express of the message as it was sent. */
    public static final JmsField<byte[]> ORIGINAL = define(18, "ORIGINAL", FieldType.BYTES);

    /**
     * True in the envelope of a delayed message, if each topic that it reaches gives it to the
     * subscriptions that exist when it is due. The broker then adds {@link #SENDER} and {@link
     * #CLIENT_ID}, for {@link #NO_LOCAL}. Feature level 7.
     */
    public static final JmsField<Boolean> ROUTE_WHEN_DUE =
            define(19, "ROUTE_WHEN_DUE", FieldType.FLAG);

    /** In an envelope, the number of the connection that has sent it. */
    public static final JmsField<Long> SENDER = define(20, "SENDER", FieldType.LONG);

    /**
     * In a bridge's {@code SEND}, the destinations to which the remote broker has copied the
     * messages, each as a {@link #DESTINATION}. Routes make no second copy for them. Only an
     * administrator may use this field and the next three, and none of them is stored.
     */
    public static final JmsField<List<JmsFields>> COPIED_TO =
            define(140, "COPIED_TO", FieldType.RECORDS);

    /**
     * In a bridge's envelope, the destination from which the original of this copy left for the
     * remote broker. The copy is dropped if a route had made it here too at its {@link #ARRIVAL}.
     */
    public static final JmsField<JmsAddress> COPY_OF = define(141, "COPY_OF", FieldType.ADDRESS);

    /** In a delivery to a bridge, a number that orders the arrivals in all destinations. */
    public static final JmsField<Long> ARRIVAL = define(142, "ARRIVAL", FieldType.LONG);

    /** True in a bridge's envelope if its {@link DeadLetterProperties} make it a dead letter. */
    public static final JmsField<Boolean> DEAD_LETTER = define(143, "DEAD_LETTER", FieldType.FLAG);

    final int tag;
    final FieldType<T> type;
    private final String name;

    private JmsField(int tag, String name, FieldType<T> type) {
        this.tag = tag;
        this.name = name;
        this.type = type;
    }

    private static <T> JmsField<T> define(int tag, String name, FieldType<T> type) {
        if (BY_TAG[tag] != null) {
            throw new IllegalStateException(name + " has the tag of " + BY_TAG[tag]);
        }
        JmsField<T> field = new JmsField<>(tag, name, type);
        BY_TAG[tag] = field;
        return field;
    }

    static @Nullable JmsField<?> of(int tag) {
        return BY_TAG[tag];
    }

    @Override
    public String toString() {
        return name;
    }
}
