package io.waystation.store.lmdb.state;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.segment.StoredEnd;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The metadata of the state environment.
 *
 * @param end the index, end position and term of the last frame that the state reflects
 * @param trimmedPosition the position before which the log cannot be read
 * @param reclaimPosition the position before which segments may be sparse
 * @param isResetPending whether a reset of the store to {@code end} has started and must be
 *     completed
 */
public record StateMeta(
        StoredEnd end, long trimmedPosition, long reclaimPosition, boolean isResetPending) {
    private static final int VERSION = 1;

    /**
     * Adds the reclaim position. It is written only once there is one, and keeps releases that do
     * not know sparse segments from opening the store.
     */
    private static final int RECLAIM_VERSION = 2;

    private static final int LENGTH = CheckedValue.HEADER_LENGTH + 2 * Integer.BYTES + 4 * 8;

    /** The metadata of a new, empty store. */
    public static final StateMeta EMPTY = new StateMeta(new StoredEnd(0, 0, 0), 0, false);

    /** Creates the metadata of a store without a reclaim position. */
    public StateMeta(StoredEnd end, long trimmedPosition, boolean isResetPending) {
        this(end, trimmedPosition, 0, isResetPending);
    }

    /** Returns this metadata with another last frame. */
    public StateMeta withEnd(StoredEnd newEnd) {
        return new StateMeta(newEnd, trimmedPosition, reclaimPosition, isResetPending);
    }

    static @Nullable StateMeta read(View view, Object where) {
        ByteBuffer key = StateKeys.meta(view.newKey());
        if (!view.exact(key)) {
            return null;
        }
        ByteBuffer value = view.value().slice();
        if (value.limit() < LENGTH || !CheckedValue.isIntact(key, value)) {
            throw view.damaged("its metadata is invalid");
        }
        value.position(CheckedValue.HEADER_LENGTH);
        int version = value.getInt();
        FormatVersion.rejectNewer(
                Category.FATAL, "The state in " + where, version, RECLAIM_VERSION);
        if (version < VERSION) {
            throw new WaystationException(
                    Category.FATAL,
                    "The state in " + where + " has format version " + version + ", not 1");
        }
        boolean isResetPending = value.getInt() != 0;
        StoredEnd end = new StoredEnd(value.getLong(), value.getLong(), value.getLong());
        long trimmedPosition = value.getLong();
        long reclaimPosition = version == RECLAIM_VERSION ? value.getLong() : 0;
        return new StateMeta(end, trimmedPosition, reclaimPosition, isResetPending);
    }

    void write(WriteTxn txn) {
        ByteBuffer key = StateKeys.meta(txn.newKey());
        ByteBuffer value = ByteBuffer.allocateDirect(LENGTH + Long.BYTES);
        value.position(CheckedValue.HEADER_LENGTH);
        value.putInt(reclaimPosition > 0 ? RECLAIM_VERSION : VERSION)
                .putInt(isResetPending ? 1 : 0)
                .putLong(end.index())
                .putLong(end.position())
                .putLong(end.term())
                .putLong(trimmedPosition);
        if (reclaimPosition > 0) {
            value.putLong(reclaimPosition);
        }
        CheckedValue.seal(key, value.flip());
        txn.put(key, value);
    }
}
