package io.waystation.wire.jms;

/** Names, limits and timeouts of the JMS protocol. */
public final class JmsProtocol {
    /**
     * The topic whose route identifies the broker group that holds all JMS destinations. The topic
     * itself holds no messages.
     */
    public static final String HOME_TOPIC = "rmq_sys_JMS_HOME";

    /** The queue that receives messages whose delivery failed too often. */
    public static final String DEAD_LETTER_QUEUE = "DLQ";

    /**
     * The default expiry queue. Unlike any other, it takes only persistent messages, and drops its
     * oldest ones when it is full or the disk needs their space.
     */
    public static final String EXPIRY_QUEUE = "WAYSTATION.EXPIRED";

    /** The priority of a message that does not specify one. */
    public static final int DEFAULT_PRIORITY = 4;

    /** Maximum length of a destination name, subscription name or client id. */
    public static final int NAME_CHARS_MAX = 255;

    /** Begins the connection id of a bridge to another JMS broker. */
    public static final String BRIDGE_PREFIX = "waystation-";

    /** Maximum length of a message selector. */
    public static final int SELECTOR_CHARS_MAX = 8192;

    /**
     * Maximum size of one chunk of a large message body. It is also the maximum size of a body that
     * is sent inside its envelope.
     */
    public static final int CHUNK_BYTES_MAX = 1 << 20;

    /** Maximum size of a body sent in chunks. */
    public static final int BODY_BYTES_MAX = 100 << 20;

    /** Maximum size of an envelope without its body. */
    public static final int HEADER_BYTES_MAX = 256 << 10;

    /** Maximum size of a request body. */
    public static final int REQUEST_BYTES_MAX = 4 << 20;

    /** Maximum number of elements in {@code MESSAGES} or {@code ITEMS}. */
    public static final int LIST_SIZE_MAX = 10_000;

    /** Maximum number of acknowledgements plus sent messages in a transaction or request. */
    public static final int TRANSACTION_SIZE_MAX = 50_000;

    /**
     * The number of most recent requests per connection whose outcome the broker retains for
     * deduplication.
     */
    public static final int SEQUENCE_WINDOW = 4096;

    /**
     * The time without any request after which the broker expires a connection and frees its
     * resources.
     */
    public static final long HEARTBEAT_TIMEOUT_MS = 30_000;

    /** How long a client has to reconnect after the master detects that its socket has closed. */
    public static final long RECONNECT_GRACE_MS = 2_000;

    /** How long a client has to reconnect after a new master takes over. */
    public static final long FAILOVER_GRACE_MS = 15_000;

    /**
     * How long the broker retains the results of a lost connection's requests, so that it can
     * deduplicate retries.
     */
    public static final long OUTCOME_RETENTION_MS = 24 * 3_600_000L;

    /** The number of a session's unconfirmed sends at which it waits. */
    public static final int UNCONFIRMED_SENDS_MAX = 2_048;

    /** The size of a session's unconfirmed sends at which it waits. */
    public static final int UNCONFIRMED_BYTES_MAX = 16 << 20;

    /** The number of streams per connection whose last token the broker retains. */
    public static final int STREAMS_MAX = 4096;

    /** Maximum length of the reason for which a client rejects a message. */
    public static final int REASON_CHARS_MAX = 1024;

    private JmsProtocol() {}
}
