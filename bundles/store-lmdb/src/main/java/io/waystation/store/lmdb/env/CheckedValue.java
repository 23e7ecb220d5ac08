package io.waystation.store.lmdb.env;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Adds and verifies the checksums of LMDB values, because LMDB has none of its own. The first four
 * bytes of a value are a CRC-32C of its key and its remaining bytes.
 */
public final class CheckedValue {
    public static final int HEADER_LENGTH = Integer.BYTES;

    private CheckedValue() {}

    /**
     * Computes the checksum of a value, which extends to the buffer's limit, and stores it in the
     * first four bytes.
     */
    public static void seal(ByteBuffer key, ByteBuffer value) {
        value.putInt(0, crcOf(key, value));
    }

    public static boolean isIntact(ByteBuffer key, ByteBuffer value) {
        return value.remaining() >= HEADER_LENGTH && value.getInt(0) == crcOf(key, value);
    }

    private static int crcOf(ByteBuffer key, ByteBuffer value) {
        CRC32C crc = new CRC32C();
        crc.update(key.duplicate());
        crc.update(value.slice(HEADER_LENGTH, value.limit() - HEADER_LENGTH));
        return (int) crc.getValue();
    }
}
