package io.waystation.store.lmdb.journal;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The durable record of a journal's current incarnation. Each open, truncation and reset starts a
 * new incarnation. All frames up to {@code keptIndex} were fsynced before it started, and a later
 * frame is valid only if this incarnation wrote it.
 *
 * @param revision the version of this record; of two copies, the higher revision is current
 * @param incarnation the incarnation: a counter in the upper half, and random bits in the lower
 *     half so that message content cannot be mistaken for a frame
 * @param keptIndex the last index of the log when the incarnation started
 * @param keptChain the chain checksum of the frame at {@code keptIndex}
 * @param keptPosition the end position of the log at {@code keptIndex}
 * @param firstSequence the sequence number before which files are stale; 0 until the first file has
 *     been created
 * @param forcedIndex the last index known to be fsynced: {@code keptIndex}, or the last index after
 *     a clean shutdown
 * @param isStopped whether the journal was shut down cleanly
 */
record StartRecord(
        long revision,
        long incarnation,
        long keptIndex,
        long keptChain,
        long keptPosition,
        long firstSequence,
        long forcedIndex,
        boolean isStopped) {

    static final int LENGTH = 76;
    private static final long MAGIC = 0x57_53_4A_53_54_41_52_54L; // ASCII "WSJSTART"
    private static final int VERSION = 1;
    private static final int CRC_AT = 72;

    /**
     * Returns the start record for the journal's next incarnation, which begins at the log end
     * {@code kept}. All frames up to that end must have been fsynced.
     */
    StartRecord next(long nextIncarnation, LogEnd kept, long sequence) {
        return new StartRecord(
                revision + 1,
                nextIncarnation,
                kept.index,
                kept.chain,
                kept.position,
                sequence,
                kept.index,
                false);
    }

    StartRecord withFirstSequence(long sequence) {
        return new StartRecord(
                revision + 1,
                incarnation,
                keptIndex,
                keptChain,
                keptPosition,
                sequence,
                forcedIndex,
                false);
    }

    StartRecord stopped(long lastIndex) {
        return new StartRecord(
                revision + 1,
                incarnation,
                keptIndex,
                keptChain,
                keptPosition,
                firstSequence,
                lastIndex,
                true);
    }

    /**
     * Encodes this record. The layout is big-endian:
     *
     * <pre>
     *  0  int64     magic number
     *  8  int32     format version
     *  12 int32     1 after a clean shutdown, otherwise 0
     *  16 int64[7]  the other record components, in declaration order
     *  72 int32     CRC-32C of bytes 0 to 71
     *  </pre>
     */
    ByteBuffer encode() {
        ByteBuffer slot = ByteBuffer.allocateDirect(FileHeader.LENGTH);
        slot.putLong(MAGIC).putInt(VERSION).putInt(isStopped ? 1 : 0);
        slot.putLong(revision).putLong(incarnation).putLong(keptIndex).putLong(keptChain);
        slot.putLong(keptPosition).putLong(firstSequence).putLong(forcedIndex);
        slot.putInt(FileHeader.crc(slot, CRC_AT));
        return slot.clear();
    }

    /**
     * Decodes a slot of the start file, or returns null if the slot is damaged. The slot's format
     * version applies to the entire journal. A release that changes the format of frames or
     * metadata files must raise this version first, and must keep the checksum at the same offset.
     *
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) if a newer release wrote the
     *     slot
     */
    static @Nullable StartRecord decode(ByteBuffer slot, Path file) {
        if (slot.limit() < LENGTH
                || slot.getLong(0) != MAGIC
                || slot.getInt(CRC_AT) != FileHeader.crc(slot, CRC_AT)) {
            return null;
        }
        FormatVersion.rejectNewer(Category.FATAL, "Journal file " + file, slot.getInt(8), VERSION);
        return new StartRecord(
                slot.getLong(16),
                slot.getLong(24),
                slot.getLong(32),
                slot.getLong(40),
                slot.getLong(48),
                slot.getLong(56),
                slot.getLong(64),
                slot.getInt(12) != 0);
    }
}
