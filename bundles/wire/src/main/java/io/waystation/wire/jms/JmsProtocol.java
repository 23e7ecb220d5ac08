package io.waystation.wire.jms;

/** Names, limits and timeouts of the JMS protocol. */
public final class JmsProtocol {
    /** The topic whose route leads to the home group. It holds no messages. */
    public static final String HOME_TOPIC = "rmq_sys_JMS_HOME";

    /** The queue that receives messages whose delivery failed too often. */
    public static final String DEAD_LETTER_QUEUE = "DLQ";

    /** The priority of a message that states none. */
    public static final int DEFAULT_PRIORITY = 4;

    /** Maximum length of a destination name, subscription name or client id. */
    public static final int NAME_CHARS_MAX = 255;

    /** Maximum length of a message selector. */
    public static final int SELECTOR_CHARS_MAX = 8192;

    /** Maximum size of a chunk, and of a body inside an envelope. */
    public static final int CHUNK_BYTES_MAX = 1 << 20;

    /** Maximum size of a body sent in chunks. */
    public static final int BODY_BYTES_MAX = 100 << 20;

    /** Maximum size of an envelope without its body. */
    public static final int HEADER_BYTES_MAX = 256 << 10;

    /** Maximum size of a request body. */
    public static final int REQUEST_BYTES_MAX = 4 << 20;

    /** Maximum number of elements in {@code MESSAGES} or {@code ITEMS}. */
    public static final int LIST_SIZE_MAX = 10_000;

    /**
     * Maximum number of acknowledgements plus sent messages in a transaction or request. A message
     * to a topic counts once for each matching subscription.
     */
    public static final int TRANSACTION_SIZE_MAX = 50_000;

    /** Number of most recent sequences whose outcome the broker remembers. */
    public static final int SEQUENCE_WINDOW = 4096;

    /** A connection that sends nothing for this long loses its resources. */
    public static final long HEARTBEAT_TIMEOUT_MS = 30_000;

    /** Time to reconnect after the master saw the socket close. */
    public static final long RECONNECT_GRACE_MS = 2_000;

    /** Time to reconnect after a new master took over. */
    public static final long FAILOVER_GRACE_MS = 15_000;

    /** How long the request outcomes of a lost connection are remembered. */
    public static final long OUTCOME_RETENTION_MS = 24 * 3_600_000L;

    private JmsProtocol() {}
}
