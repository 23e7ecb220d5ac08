package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Manages the frames of a log that the Raft group itself owns. It moves committed frames out of the
 * store's write-ahead journal, which keeps the journal short, and discards trimmed frames. The
 * group's state machine persists the application state; the store holds only the log.
 */
public final class StoreFrames implements FrameOwner {
    private static final StateChanges NO_CHANGES = new StateChanges();

    private static final String FIRST_INDEX = "raft-first-index";

    private final GroupStore store;
    private volatile long committedIndex;
    private volatile long firstIndexKept;

    public StoreFrames(GroupStore store) {
        this.store = store;
        byte[] stored = store.log().meta().get(FIRST_INDEX);
        firstIndexKept = stored == null ? 1 : ByteBuffer.wrap(stored).getLong();
    }

    /**
     * Returns the first index that SOFAJRaft has not trimmed. The store may still hold earlier
     * frames, but SOFAJRaft does not see them.
     */
    @Override
    public long firstIndex() {
        return Math.max(firstIndexKept, store.log().bounds().firstIndex());
    }

    /** Returns null, because SOFAJRaft trims this log itself and never reads trimmed frames. */
    @Override
    public @Nullable LogEntry trimmed(long index) {
        return null;
    }

    /** Records the commit index, which may be ahead of the local log. Thread-safe. */
    public void committed(long index) {
        committedIndex = index;
    }

    @Override
    public void appended() {
        applyThrough(committedIndex);
    }

    private void applyThrough(long index) {
        long last = Math.min(index, store.log().bounds().lastIndex());
        for (long next = store.appliedIndex() + 1; next <= last; next++) {
            store.apply(next, record(next), NO_CHANGES);
        }
    }

    private @Nullable BatchRecord record(long index) {
        LogFrame frame = store.log().read(index);
        return frame != null && frame.kind() == FrameKind.RECORD
                ? BatchRecord.of(frame.payload())
                : null;
    }

    @Override
    public void trim(long newFirstIndex) {
        applyThrough(newFirstIndex - 1);
        store.trim(positionFrom(newFirstIndex));
        store.log().truncatePrefix(newFirstIndex);
        saveFirstIndex(newFirstIndex);
    }

    /**
     * Returns the position of the first record at or after the index, or the log's end position if
     * there is none.
     */
    private long positionFrom(long index) {
        LogBounds bounds = store.log().bounds();
        for (long next = index; next <= bounds.lastIndex(); next++) {
            BatchRecord record = record(next);
            if (record != null) {
                return record.position();
            }
        }
        return bounds.endPosition();
    }

    @Override
    public void reset(long nextIndex) {
        store.log().reset(nextIndex, store.log().bounds().endPosition());
        saveFirstIndex(nextIndex);
    }

    private void saveFirstIndex(long index) {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
        store.log().meta().put(FIRST_INDEX, bytes);
        firstIndexKept = index;
    }
}
