package io.waystation.broker.group;

/**
 * The bits of a stored message's system flag that the broker sets or reads; part of the disk
 * format.
 */
final class SystemFlags {
    /** The mask of the protocol's transaction bits. */
    static final int TRANSACTION_MASK = 0xC;

    static final int TRANSACTION_COMMIT = 0x8;
    static final int BORN_HOST_IPV6 = 0x10;
    static final int STORE_HOST_IPV6 = 0x20;

    private SystemFlags() {}
}
