package io.waystation.store.lmdb.journal;

import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.FormatVersion;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * What is durably known about the present life of a journal. A life begins at each opening,
 * truncation and reset; everything up to {@code keptIndex} was forced before, and nothing behind it
 * counts unless this life wrote it.
 *
 * @param revision of this fact; the higher one counts
 * @param life start count in the upper half, chance in the lower: so that bytes of a message can
 *     never pass for a frame
 * @param keptIndex where the log ended when the life began
 * @param keptChain of the frame there
 * @param keptPosition end position there
 * @param firstSequence files before it are dead; 0 while the first file is not made
 * @param forcedIndex up to which the log is known to be forced: {@code keptIndex}, or the last
 *     index of a journal that was closed
 * @param isStopped whether the journal was closed in this state
 */
record Start(
        long revision,
        long life,
        long keptIndex,
        long keptChain,
        long keptPosition,
        long firstSequence,
        long forcedIndex,
        boolean isStopped) {

    static final int LENGTH = 76;
    private static final long MAGIC = 0x57_53_4A_53_54_41_52_54L; // WSJSTART
    private static final int VERSION = 1;
    private static final int CRC_AT = 72;

    /** A new life behind a tail, everything before which is forced. */
    Start next(long nextLife, Tail kept, long sequence) {
        return new Start(
                revision + 1,
                nextLife,
                kept.index,
                kept.chain,
                kept.position,
                sequence,
                kept.index,
                false);
    }

    Start withFirstSequence(long sequence) {
        return new Start(
                revision + 1,
                life,
                keptIndex,
                keptChain,
                keptPosition,
                sequence,
                forcedIndex,
                false);
    }

    Start stopped(long lastIndex) {
        return new Start(
                revision + 1,
                life,
                keptIndex,
                keptChain,
                keptPosition,
                firstSequence,
                lastIndex,
                true);
    }

    /** Big-endian: magic, format version, 1 if stopped, the other fields in order, CRC-32C. */
    ByteBuffer encode() {
        ByteBuffer slot = ByteBuffer.allocateDirect(FileHeader.LENGTH);
        slot.putLong(MAGIC).putInt(VERSION).putInt(isStopped ? 1 : 0);
        slot.putLong(revision).putLong(life).putLong(keptIndex).putLong(keptChain);
        slot.putLong(keptPosition).putLong(firstSequence).putLong(forcedIndex);
        slot.putInt(FileHeader.crc(slot, CRC_AT));
        return slot.clear();
    }

    /**
     * Returns null if the slot is damaged. Its version covers the whole journal: a release that
     * changes frames or metadata files raises it first, and keeps the checksum at the same offset.
     *
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) if a newer release wrote it
     */
    static @Nullable Start decode(ByteBuffer slot, Path file) {
        if (slot.limit() < LENGTH
                || slot.getLong(0) != MAGIC
                || slot.getInt(CRC_AT) != FileHeader.crc(slot, CRC_AT)) {
            return null;
        }
        FormatVersion.rejectNewer(Category.FATAL, "Journal file " + file, slot.getInt(8), VERSION);
        return new Start(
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
