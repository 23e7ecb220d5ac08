package io.waystation.broker.group.state;

import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.site.SiteState;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

/**
 * Applies committed frames to the state and the store, in log order. Newly written frames and
 * frames replayed at startup take the same path. Confined to the group's executor.
 */
public final class Applier {
    private final GroupStore store;
    private final GroupState state;
    private final SiteState site;
    private final StateChanges changes = new StateChanges();
    private long endPosition;

    public Applier(GroupStore store, GroupState state, SiteState site) {
        this.site = site;
        this.store = store;
        this.state = state;
        this.endPosition = store.appliedPosition();
    }

    public long appliedIndex() {
        return store.appliedIndex();
    }

    /** Returns the end position of the last applied record. */
    long endPosition() {
        return endPosition;
    }

    /**
     * Applies the next frame.
     *
     * @return the frame's record, or null if the frame contains no record
     */
    public @Nullable BatchRecord applyNext() {
        long index = store.appliedIndex() + 1;
        LogFrame frame = store.log().read(index);
        if (frame == null) {
            throw new WaystationException(
                    Category.FATAL, "Frame " + index + " is committed but not in the log");
        }
        changes.clear();
        if (frame.kind() != FrameKind.RECORD) {
            store.apply(index, null, changes);
            return null;
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        Check.that(
                record.follows(endPosition),
                "record at %s where the log is applied to %s",
                record.position(),
                endPosition);
        state.apply(record, changes);
        site.apply(record, changes);
        if (state.trimPosition() >= 0) {
            // Trim the log before applying the record, so that the store persists both changes
            // atomically. A crash must not persist one without the other.
            store.trim(state.trimPosition());
        }
        ReclaimEntry.apply(record, store, changes);
        store.apply(index, record, changes);
        endPosition = record.endPosition();
        return record;
    }
}
