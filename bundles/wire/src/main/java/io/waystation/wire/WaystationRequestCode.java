package io.waystation.wire;

/** Administrative request codes that RocketMQ does not have. Each must fit a signed int16. */
public final class WaystationRequestCode {
    /**
     * The request with which another node tests a replica. A master responds after a test write and
     * read, or with {@code SERVICE_NOT_AVAILABLE}. A success has the boolean field {@code master}.
     */
    public static final int PROBE = 21640;

    /**
     * The request that tells a master that the client in {@link #HOLDER_FIELD} is running and, with
     * {@link #RESPONSE_FIELD}, that it has received that response.
     */
    public static final int KEEP_DELIVERIES = 21645;

    /**
     * The request for the number of {@code messages} that a {@code consumerGroup} has not consumed
     * in a {@code topic} and its POP retry topics.
     */
    public static final int GET_BACKLOG = 21647;

    /**
     * The request for the number of {@code messages} of a {@code topic} that a linked JMS
     * destination has yet to copy.
     */
    public static final int COUNT_UNIMPORTED = 21648;

    /**
     * The request that carries one of management's calls, whose name is in {@link #CALL_FIELD}. The
     * bodies are internal.
     */
    public static final int CALL = 21660;

    /** The header field with the name of a {@link #CALL}. */
    public static final String CALL_FIELD = "call";

    /** The header field that marks an offset commit as an operator's reset, which is audited. */
    public static final String RESET_FIELD = "waystationReset";

    /**
     * The header field that lets a broker group skip the creation of a topic if it is weaker than
     * another group.
     */
    public static final String UNLESS_WEAKER_FIELD = "waystationUnlessWeaker";

    /** The header field that lets the change of a topic hide unread messages. */
    public static final String ACCEPT_LOSS_FIELD = "waystationAcceptLoss";

    /** The header field of a response that reports such a skipped creation. */
    public static final String SKIPPED_FIELD = "waystationSkipped";

    /**
     * The header field that marks a pull or offset commit as coming from a consumer whose offsets
     * the broker stores. It is needed because such a request can reach a new master before the
     * consumer's heartbeat does. In an offset query, it asks for the start of a group that reads
     * the topic but has no offset in the queue.
     */
    public static final String CONSUMER_FIELD = "waystationConsumer";

    /**
     * The header field that makes a message query also return half messages, which belong to
     * uncommitted transactions.
     */
    public static final String HALF_FIELD = "waystationHalf";

    /**
     * The header field that makes a change of the invisible time keep the delivery's receipt valid.
     */
    public static final String KEEP_RECEIPT_FIELD = "waystationKeepReceipt";

    /** The header field with the number of a client for which the master renews POP deliveries. */
    public static final String HOLDER_FIELD = "waystationHolder";

    /** The header field with the number of a POP response to that client. */
    public static final String RESPONSE_FIELD = "waystationResponse";

    /** The header field in which Waystation's clients name their release, for operators to see. */
    public static final String CLIENT_VERSION_FIELD = "waystationVersion";

    /**
     * The header field with a message's log position. It makes a query for a topic's consumer
     * groups report whether their subscriptions select that message.
     */
    public static final String POSITION_FIELD = "waystationPosition";

    /** The field of a GET_MAX_OFFSET response with the broker's time, in epoch ms. */
    public static final String TIME_FIELD = "waystationTime";

    /**
     * The field of a POP request with the store time, in epoch ms, from which a new consumer group
     * reads; or {@link #START_AT_CREATION}.
     */
    public static final String START_FIELD = "waystationStart";

    /** The value of {@link #START_FIELD} for the time at which an operator created the group. */
    public static final long START_AT_CREATION = -1;

    /**
     * The field of a GET_MAX_OFFSET request that names a consumer group. If an operator has created
     * that group, the response has the end that the queue had then.
     */
    public static final String CREATION_OF_FIELD = "waystationCreationOf";

    /** The field of a POP response with the number of messages that the filter has rejected. */
    public static final String FILTERED_FIELD = "waystationFiltered";

    /** The field of a send from Waystation's client whose caller has chosen the queue. */
    public static final String CHOSEN_QUEUE_FIELD = "waystationChosenQueue";

    /**
     * The field of a send whose caller has given the deduplication key for this very send, and has
     * not copied it with the properties of another message.
     */
    public static final String OWN_KEY_FIELD = "waystationOwnKey";

    private WaystationRequestCode() {}
}
