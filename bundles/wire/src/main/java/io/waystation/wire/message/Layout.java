package io.waystation.wire.message;

/**
 * The byte offsets of the fields of a stored message. The offsets up to the born host (the
 * producer's address) are relative to the start of the message. Later fields have no fixed position
 * in the message, because IPv4 and IPv6 addresses differ in length.
 */
final class Layout {

    /** The magic number of a message whose topic length takes one byte. */
    static final int MAGIC_V1 = 0xDAA320A7;

    /** The magic number of a message whose topic length takes two bytes. */
    static final int MAGIC_V2 = 0xDAA320AB;

    static final int TOTAL_SIZE = 0;
    static final int MAGIC = 4;
    static final int BODY_CRC = 8;
    static final int QUEUE_ID = 12;
    static final int FLAG = 16;
    static final int QUEUE_OFFSET = 20;
    static final int PHYSICAL_OFFSET = 28;
    static final int SYS_FLAG = 36;
    static final int BORN_TIMESTAMP = 40;
    static final int BORN_HOST = 48;

    /**
     * The byte offset of the retry count. This offset and the next three are relative to the end of
     * the store host field (the broker's address).
     */
    static final int RECONSUME_TIMES = 0;

    static final int PREPARED_OFFSET = 4;
    static final int BODY_LENGTH = 12;
    static final int BODY = 16;

    /** The size of a message excluding its hosts, body, topic, topic length and properties. */
    static final int FIXED_BYTES = BORN_HOST + Long.BYTES + BODY + Short.BYTES;

    static final int TOPIC_V1_BYTES_MAX = 127;
    static final int TOPIC_V2_BYTES_MAX = Short.MAX_VALUE;
    static final int PROPERTIES_BYTES_MAX = Short.MAX_VALUE;

    private Layout() {}

    static int hostBytes(int sysFlag, int v6Bit) {
        return (sysFlag & v6Bit) == 0 ? HostAddress.V4_BYTES : HostAddress.V6_BYTES;
    }
}
