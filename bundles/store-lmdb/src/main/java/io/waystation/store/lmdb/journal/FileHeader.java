package io.waystation.store.lmdb.journal;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The first block of a journal file, which links the file's first frame to the preceding log. The
 * header and the file's final name are durable before any frame is written. The layout is
 * big-endian:
 *
 * <pre>
 *  0 int64  magic
 *  8 int32  format version (1)
 * 12 int32  0
 * 16 int64  sequence number of the file, as in its name
 * 24 int64  incarnation that started the file
 * 32 int64  index of the first frame
 * 40 int64  position of the first record
 * 48 int64  chain checksum of the preceding frame
 * 56 int64  term of the preceding frame
 * 64 int64  last index known to be fsynced
 * 72 int64  size of the file
 * 80 int32  CRC-32C of bytes 0 to 79
 * </pre>
 *
 * <p>The last block of a file is its trailer: a copy of the next file's header with a different
 * magic number. It distinguishes a log that ends in this file from a log whose next file was lost.
 */
record FileHeader(
        long sequence,
        long incarnation,
        long firstIndex,
        long firstPosition,
        long chainBefore,
        long termBefore,
        long forcedIndex,
        long size) {

    /** The length of the header and of the trailer, which is one device block. */
    static final int LENGTH = 4096;

    private static final long HEADER_MAGIC = 0x57_53_4A_4F_55_52_4E_31L; // ASCII "WSJOURN1"
    private static final long TRAILER_MAGIC = 0x57_53_4A_4E_45_58_54_31L; // ASCII "WSJNEXT1"
    private static final int VERSION = 1;
    private static final int CRC_AT = 80;

    /** Returns the offset at which the space for frames ends in a file of the given size. */
    static long framesEnd(long size) {
        return size - LENGTH;
    }

    /** Returns the offset of the trailer in a file of the given size. */
    static long trailerAt(long size) {
        return size - LENGTH;
    }

    ByteBuffer asHeader() {
        return encode(HEADER_MAGIC);
    }

    ByteBuffer asTrailer() {
        return encode(TRAILER_MAGIC);
    }

    private ByteBuffer encode(long magic) {
        ByteBuffer block = ByteBuffer.allocateDirect(LENGTH);
        block.putLong(magic).putInt(VERSION).putInt(0);
        block.putLong(sequence).putLong(incarnation).putLong(firstIndex).putLong(firstPosition);
        block.putLong(chainBefore).putLong(termBefore).putLong(forcedIndex).putLong(size);
        block.putInt(crc(block, CRC_AT));
        return block.clear();
    }

    /**
     * Throws if a header is intact but was written in a newer format. All format versions keep the
     * magic number, the version and the checksum at the same offsets.
     */
    static void rejectNewer(ByteBuffer block, Path file) {
        if (isIntact(block, HEADER_MAGIC)) {
            FormatVersion.rejectNewer(
                    Category.FATAL, "Journal file " + file, block.getInt(8), VERSION);
        }
    }

    private static boolean isIntact(ByteBuffer block, long magic) {
        return block.limit() >= CRC_AT + Integer.BYTES
                && block.getLong(0) == magic
                && block.getInt(CRC_AT) == crc(block, CRC_AT);
    }

    /** Decodes a header, or returns null if the block contains no intact header. */
    static @Nullable FileHeader header(ByteBuffer block) {
        return decode(block, HEADER_MAGIC);
    }

    /** Decodes a trailer, or returns null if the block contains no intact trailer. */
    static @Nullable FileHeader trailer(ByteBuffer block) {
        return decode(block, TRAILER_MAGIC);
    }

    private static @Nullable FileHeader decode(ByteBuffer block, long magic) {
        if (!isIntact(block, magic) || block.getInt(8) != VERSION) {
            return null;
        }
        return new FileHeader(
                block.getLong(16),
                block.getLong(24),
                block.getLong(32),
                block.getLong(40),
                block.getLong(48),
                block.getLong(56),
                block.getLong(64),
                block.getLong(72));
    }

    /** Returns the CRC-32C of the first {@code length} bytes of a buffer. */
    static int crc(ByteBuffer block, int length) {
        CRC32C crc = new CRC32C();
        crc.update(block.slice(0, length));
        return (int) crc.getValue();
    }
}
