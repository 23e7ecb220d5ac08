package io.waystation.store.lmdb.segment;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The metadata of a segment, stored in the segment itself.
 *
 * @param basePosition the position of the first record
 * @param firstIndex the index of the first frame
 * @param lastIndex the index of the last frame; {@code firstIndex - 1} if there is none
 * @param endPosition the position after the last record
 * @param lastTerm the term of the last frame
 * @param firstTimeMs the store time of the first record
 * @param lastTimeMs the store time of the last record
 * @param lastMark the log position of the last time index entry, or -1 if there is none
 * @param keyRuns the sorted runs of the key index, oldest first
 * @param filterPages the number of pages of the Bloom filter; 0 until the segment is sealed
 * @param isSealed whether the segment is immutable
 * @param judgedPosition for a sparse segment, the end position of the latest state by which entries
 *     were found to be dead; 0 for other segments
 * @param excerptBytes the total length of a sparse segment's excerpts, which proves that none is
 *     missing
 */
record SegmentMeta(
        long basePosition,
        long firstIndex,
        long lastIndex,
        long endPosition,
        long lastTerm,
        long firstTimeMs,
        long lastTimeMs,
        long lastMark,
        List<KeyRun> keyRuns,
        int filterPages,
        boolean isSealed,
        long judgedPosition,
        long excerptBytes) {
    private static final int VERSION = 1;

    /** The version of a sparse segment, which has two more fields. */
    private static final int SPARSE_VERSION = 2;

    private static final int FIXED_LENGTH =
            CheckedValue.HEADER_LENGTH + 8 + 8 * Long.BYTES + 2 * Integer.BYTES;

    /**
     * A sorted run of the key index.
     *
     * @param number the run's id, which prefixes the LMDB keys of its blocks
     * @param entries the number of entries in the run
     */
    record KeyRun(int number, int entries) {}

    static SegmentMeta empty(long basePosition, long firstIndex, long previousTerm) {
        return new SegmentMeta(
                basePosition,
                firstIndex,
                firstIndex - 1,
                basePosition,
                previousTerm,
                Long.MAX_VALUE,
                Long.MIN_VALUE,
                -1,
                List.of(),
                0,
                false,
                0,
                0);
    }

    boolean isSparse() {
        return judgedPosition > 0;
    }

    /**
     * Reads a segment's metadata, or returns null if the segment's first commit has not happened.
     *
     * @throws WaystationException if the metadata is damaged, or ({@code FATAL}) has an unsupported
     *     version
     */
    static @Nullable SegmentMeta read(View view, Object where) {
        ByteBuffer key = SegmentKeys.meta(view.newKey());
        if (!view.exact(key)) {
            return null;
        }
        ByteBuffer value = view.value().slice();
        if (!CheckedValue.isIntact(key, value) || value.limit() < FIXED_LENGTH) {
            throw view.damaged("its metadata is invalid");
        }
        value.position(CheckedValue.HEADER_LENGTH);
        int version = value.getInt();
        FormatVersion.rejectNewer(Category.FATAL, "Segment " + where, version, SPARSE_VERSION);
        if (version < VERSION) {
            throw new WaystationException(
                    Category.FATAL,
                    "Segment " + where + " has format version " + version + ", not " + VERSION);
        }
        return decode(value, version == SPARSE_VERSION);
    }

    private static SegmentMeta decode(ByteBuffer value, boolean isSparse) {
        boolean isSealed = value.getInt() != 0;
        long basePosition = value.getLong();
        long firstIndex = value.getLong();
        long lastIndex = value.getLong();
        long endPosition = value.getLong();
        long lastTerm = value.getLong();
        long firstTimeMs = value.getLong();
        long lastTimeMs = value.getLong();
        long lastMark = value.getLong();
        int filterPages = value.getInt();
        int count = value.getInt();
        List<KeyRun> runs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            runs.add(new KeyRun(value.getInt(), value.getInt()));
        }
        return new SegmentMeta(
                basePosition,
                firstIndex,
                lastIndex,
                endPosition,
                lastTerm,
                firstTimeMs,
                lastTimeMs,
                lastMark,
                List.copyOf(runs),
                filterPages,
                isSealed,
                isSparse ? value.getLong() : 0,
                isSparse ? value.getLong() : 0);
    }

    void write(WriteTxn txn) {
        ByteBuffer key = SegmentKeys.meta(txn.newKey());
        int length = FIXED_LENGTH + keyRuns.size() * 2 * Integer.BYTES;
        ByteBuffer value = ByteBuffer.allocateDirect(length + 2 * Long.BYTES);
        value.position(CheckedValue.HEADER_LENGTH);
        value.putInt(isSparse() ? SPARSE_VERSION : VERSION)
                .putInt(isSealed ? 1 : 0)
                .putLong(basePosition)
                .putLong(firstIndex)
                .putLong(lastIndex)
                .putLong(endPosition)
                .putLong(lastTerm)
                .putLong(firstTimeMs)
                .putLong(lastTimeMs)
                .putLong(lastMark)
                .putInt(filterPages)
                .putInt(keyRuns.size());
        for (KeyRun run : keyRuns) {
            value.putInt(run.number()).putInt(run.entries());
        }
        if (isSparse()) {
            value.putLong(judgedPosition).putLong(excerptBytes);
        }
        CheckedValue.seal(key, value.flip());
        txn.put(key, value);
    }

    SegmentMeta sealed(KeyRun merged, int pages) {
        return new SegmentMeta(
                basePosition,
                firstIndex,
                lastIndex,
                endPosition,
                lastTerm,
                firstTimeMs,
                lastTimeMs,
                lastMark,
                merged.entries() == 0 ? List.of() : List.of(merged),
                pages,
                true,
                judgedPosition,
                excerptBytes);
    }
}
