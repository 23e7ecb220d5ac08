package io.waystation.broker.group.format;

/**
 * The bits of a stored message's system flag that the broker sets or reads; part of the disk
 * format.
 */
public final class SystemFlags {
    /** The mask of the protocol's transaction bits. */
    public static final int TRANSACTION_MASK = 0xC;

    public static final int TRANSACTION_COMMIT = 0x8;
    public static final int BORN_HOST_IPV6 = 0x10;
    public static final int STORE_HOST_IPV6 = 0x20;

    private SystemFlags() {}
}
