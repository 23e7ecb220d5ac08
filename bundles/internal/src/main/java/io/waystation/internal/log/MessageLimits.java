package io.waystation.internal.log;

/** Size limits of a message body, and of the record that stores one send request. */
public final class MessageLimits {

    /** The default limit on the body size. */
    public static final int BODY_BYTES_DEFAULT = 4 << 20;

    /**
     * The highest configurable limit on the body size. It keeps a POP response, which holds up to 4
     * MiB plus one message, below the clients' 16 MiB frame limit.
     */
    public static final int BODY_BYTES_MAX = 10 << 20;

    /**
     * The maximum stored size of one send request, without the {@code MSG_REGION} properties, which
     * add up to 400 KiB. It is below the 17 MiB limit on messages between nodes, because a
     * replication message must hold the request's record plus headers and other, smaller records.
     */
    public static final int STORED_BYTES_MAX = 16 << 20;

    private MessageLimits() {}
}
