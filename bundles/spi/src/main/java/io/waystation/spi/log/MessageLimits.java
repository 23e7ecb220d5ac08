package io.waystation.spi.log;

/** Size limits of a message body, and of the record that stores one send request. */
public final class MessageLimits {

    /** The default body limit, and the highest at feature level 1. */
    public static final int BODY_BYTES_DEFAULT = 4 << 20;

    /**
     * The highest configurable body limit. A POP response holds up to 4 MiB plus one message, and
     * clients accept frames below 16 MiB.
     */
    public static final int BODY_BYTES_MAX = 10 << 20;

    /**
     * The maximum stored size of one request. It must fit in a 17 MiB message between nodes,
     * together with its headers and smaller records.
     */
    public static final int STORED_BYTES_MAX = 16 << 20;

    private MessageLimits() {}
}
