package io.waystation.store.lmdb.journal;

import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The header that precedes each payload. Frames are aligned to 8 bytes. The first frame after an
 * fsync and the first of an incarnation are aligned to {@link #BLOCK}, so that synced and unsynced
 * frames never share a device block. The layout is big-endian:
 *
 * <pre>
 *  0 int32  length of the payload
 *  4 int8   format version (1)
 *  5 int8   kind
 *  6 int16  magic
 *  8 int64  index
 * 16 int64  term
 * 24 int64  incarnation: a counter in the upper half, random bits in the lower
 * 32 int64  last index known to be fsynced
 * 40 int32  CRC-32C of the payload; for a record, its own CRC, which omits bytes 44 to 47
 * 44 int32  CRC-32C of bytes 0 to 43
 * 48 int64  chain checksum: a hash of the previous chain, the CRC at 44 and the incarnation
 * </pre>
 *
 * @param crc the CRC-32C of the header
 */
record FrameHeader(
        int length,
        byte kind,
        long index,
        long term,
        long incarnation,
        long forcedIndex,
        int payloadCrc,
        int crc,
        long chain) {

    static final int LENGTH = 56;

    /** The block size of the device and of the page cache. */
    static final int BLOCK = 4096;

    static final byte VERSION = 1;
    static final short MAGIC = 0x57_46;
    static final int CRC_AT = 44;
    private static final int CHAIN_AT = 48;
    private static final int INCARNATION_AT = 24;

    /** Rounds an offset up to a multiple of 8. */
    static long padded(long offset) {
        return (offset + 7) & -8L;
    }

    static long nextBlock(long offset) {
        return (offset + BLOCK - 1) & -(long) BLOCK;
    }

    /**
     * Computes a frame's chain checksum. A change in any argument changes the result unpredictably.
     */
    static long chain(long before, int crc, long incarnation) {
        return mix(mix(before ^ 0x9E37_79B9_7F4A_7C15L) + mix(incarnation) * 31 + crc);
    }

    /** Mixes bits with David Stafford's variant 13 of the MurmurHash3 finalizer. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return mixed ^ (mixed >>> 31);
    }

    /**
     * Writes the CRC and the chain checksum into the frame header that starts at {@code at}, and
     * returns the chain checksum. Bytes 0 to 43 of the header must already be filled in.
     */
    static long seal(ByteBuffer header, int at, CRC32C scratch, long chainBefore) {
        int crc = crc(header, at, CRC_AT, scratch);
        header.putInt(at + CRC_AT, crc);
        long chain = chain(chainBefore, crc, header.getLong(at + INCARNATION_AT));
        header.putLong(at + CHAIN_AT, chain);
        return chain;
    }

    /**
     * Decodes the header at an offset in a buffer, or returns null if there is no intact header.
     */
    static @Nullable FrameHeader decode(ByteBuffer buffer, int at, CRC32C scratch) {
        if (buffer.getShort(at + 6) != MAGIC
                || buffer.get(at + 4) != VERSION
                || buffer.getInt(at) < 0
                || buffer.getInt(at) > BatchRecord.LENGTH_MAX
                || buffer.getInt(at + CRC_AT) != crc(buffer, at, CRC_AT, scratch)) {
            return null;
        }
        return new FrameHeader(
                buffer.getInt(at),
                buffer.get(at + 5),
                buffer.getLong(at + 8),
                buffer.getLong(at + 16),
                buffer.getLong(at + INCARNATION_AT),
                buffer.getLong(at + 32),
                buffer.getInt(at + 40),
                buffer.getInt(at + CRC_AT),
                buffer.getLong(at + CHAIN_AT));
    }

    /**
     * Returns the CRC-32C of a range of a buffer, without changing the buffer's position or limit.
     */
    static int crc(ByteBuffer buffer, int at, int length, CRC32C scratch) {
        scratch.reset();
        update(buffer, at, length, scratch);
        return (int) scratch.getValue();
    }

    static void update(ByteBuffer buffer, int at, int length, CRC32C crc) {
        int position = buffer.position();
        int limit = buffer.limit();
        buffer.limit(at + length).position(at);
        crc.update(buffer);
        buffer.limit(limit).position(position);
    }
}
