package io.waystation.store.lmdb.segment;

import io.waystation.spi.log.FrameKind;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * A table with the term, kind and length of each frame in one chunk of a segment's log. It is read
 * in place from LMDB, and is valid while the view from which it was read is open.
 */
final class FrameTable {
    private final long firstIndex;
    private final ByteBuffer value;

    private FrameTable(long firstIndex, ByteBuffer value) {
        this.firstIndex = firstIndex;
        this.value = value;
    }

    /**
     * Returns the last frame table that starts at or before a frame index, or null if there is
     * none.
     */
    static @Nullable FrameTable at(View view, long index) {
        ByteBuffer key = SegmentKeys.frames(view.newKey(), index);
        if (!view.floor(key, SegmentKeys.TAG_LENGTH)) {
            return null;
        }
        ByteBuffer found = view.key();
        ByteBuffer value = view.value().slice();
        if (!CheckedValue.isIntact(found, value)) {
            throw view.damaged("the table of frame " + index + " has the wrong checksum");
        }
        return new FrameTable(SegmentKeys.firstNumber(found), value);
    }

    long firstIndex() {
        return firstIndex;
    }

    int count() {
        return value.getInt(CheckedValue.HEADER_LENGTH);
    }

    /** Returns the log position of the table's first record. */
    long chunkPosition() {
        return value.getLong(CheckedValue.HEADER_LENGTH + Integer.BYTES);
    }

    long term(int ordinal) {
        return value.getLong(at(ordinal));
    }

    FrameKind kind(int ordinal) {
        return FrameKind.of(value.get(at(ordinal) + Long.BYTES));
    }

    int length(int ordinal) {
        return value.getInt(at(ordinal) + Long.BYTES + 1);
    }

    /** Returns the log position at which a frame starts. */
    long position(int ordinal) {
        return chunkPosition() + lengthBefore(ordinal, true);
    }

    /** Returns the payload of a frame that has no record. */
    ByteBuffer payload(int ordinal) {
        return value.slice(at(count()) + lengthBefore(ordinal, false), length(ordinal));
    }

    /** Returns the index of the frame whose record contains a position, or -1 if there is none. */
    long indexOf(long position) {
        long start = chunkPosition();
        for (int i = 0; i < count(); i++) {
            if (kind(i) == FrameKind.RECORD) {
                if (position >= start && position < start + length(i)) {
                    return firstIndex + i;
                }
                start += length(i);
            }
        }
        return -1;
    }

    private int lengthBefore(int ordinal, boolean isRecord) {
        int sum = 0;
        for (int i = 0; i < ordinal; i++) {
            if ((kind(i) == FrameKind.RECORD) == isRecord) {
                sum += length(i);
            }
        }
        return sum;
    }

    private static int at(int ordinal) {
        return ChunkWriter.TABLE_HEADER_LENGTH + ordinal * ChunkWriter.FRAME_LENGTH;
    }
}
