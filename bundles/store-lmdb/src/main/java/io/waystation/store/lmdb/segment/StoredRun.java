package io.waystation.store.lmdb.segment;

import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.index.Run;

import java.nio.ByteBuffer;

/** An on-heap copy of a run of queue index entries from LMDB. */
public final class StoredRun implements Run {
    private final long firstOffset;
    private final ByteBuffer value;

    private StoredRun(long firstOffset, ByteBuffer value) {
        this.firstOffset = firstOffset;
        this.value = value;
    }

    /**
     * Copies the run at a view's cursor.
     *
     * @throws WaystationException ({@code ERROR}) if the run is damaged
     */
    static StoredRun of(View view) {
        ByteBuffer key = view.key();
        ByteBuffer value = view.value().slice();
        if (!CheckedValue.isIntact(key, value)
                || value.limit() <= RunWriter.HEADER_LENGTH
                || (value.limit() - RunWriter.HEADER_LENGTH) % RunWriter.ENTRY_LENGTH != 0) {
            throw view.damaged(
                    "the index of a queue is invalid after offset "
                            + SegmentKeys.secondNumber(key));
        }
        ByteBuffer copy = ByteBuffer.allocate(value.limit()).put(value).flip();
        return new StoredRun(SegmentKeys.secondNumber(key), copy);
    }

    @Override
    public long firstOffset() {
        return firstOffset;
    }

    @Override
    public long previousEndOffset() {
        return value.getLong(CheckedValue.HEADER_LENGTH);
    }

    @Override
    public int count() {
        return (value.limit() - RunWriter.HEADER_LENGTH) / RunWriter.ENTRY_LENGTH;
    }

    @Override
    public long position(int ordinal) {
        return value.getLong(RunWriter.HEADER_LENGTH + ordinal * RunWriter.ENTRY_LENGTH);
    }

    @Override
    public int tagsHash(int ordinal) {
        return value.getInt(
                RunWriter.HEADER_LENGTH + ordinal * RunWriter.ENTRY_LENGTH + Long.BYTES);
    }
}
