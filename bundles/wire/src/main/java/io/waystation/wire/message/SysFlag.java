package io.waystation.wire.message;

/** Bits of a message's system flag. */
public final class SysFlag {

    /** The body is compressed. */
    public static final int COMPRESSED = 0x1;

    public static final int MULTI_TAGS = 0x2;

    /** The two bits that hold the message's transaction type. */
    public static final int TRANSACTION_MASK = 0xc;

    public static final int TRANSACTION_NONE = 0;
    public static final int TRANSACTION_PREPARED = 0x4;
    public static final int TRANSACTION_COMMIT = 0x8;
    public static final int TRANSACTION_ROLLBACK = 0xc;

    /** The born host (the producer's address) is an IPv6 address. */
    public static final int BORN_HOST_V6 = 0x10;

    /** The store host (the broker's address) is an IPv6 address. */
    public static final int STORE_HOST_V6 = 0x20;

    public static final int NEED_UNWRAP = 0x40;
    public static final int INNER_BATCH = 0x80;

    /**
     * The bits of the compression algorithm: 0 and 0x300 for zlib, 0x100 for LZ4, 0x200 for Zstd.
     */
    public static final int COMPRESSION_MASK = 0x700;

    private SysFlag() {}

    /** Returns the flag with its transaction bits replaced. */
    public static int withTransaction(int sysFlag, int transaction) {
        return (sysFlag & ~TRANSACTION_MASK) | transaction;
    }
}
