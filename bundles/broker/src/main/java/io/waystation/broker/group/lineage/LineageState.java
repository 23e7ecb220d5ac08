package io.waystation.broker.group.lineage;

import io.waystation.internal.log.Lineage;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.log.BatchRecord;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Tracks the {@link Lineage} of the applied log, which records which master wrote each range of
 * positions. The lineage is saved to the state table only when a new lineage epoch starts. Changed
 * on the group's executor; readable on any thread.
 */
public final class LineageState {
    /**
     * State table key of the encoded lineage. The value is saved with the first record of each
     * epoch.
     */
    static final byte[] KEY = {'L', 'n'};

    private volatile Lineage lineage;

    /** Loads the lineage from a store. No record may be applied to the store during this call. */
    public LineageState(GroupStore store) {
        byte[] value = store.state().get(KEY);
        Lineage stored = value == null ? Lineage.EMPTY : Lineage.decode(ByteBuffer.wrap(value));
        long end = store.appliedPosition();
        lineage =
                new Lineage(
                        stored.logId(),
                        stored.epochs(),
                        end,
                        StoreLineage.checksumBefore(store.log(), end));
    }

    /** Returns whether the given state table key is the one under which the lineage is stored. */
    public static boolean isKey(byte[] key) {
        return Arrays.equals(key, KEY);
    }

    /** Returns the log lineage (history of epochs) up to the last applied record. */
    public Lineage get() {
        return lineage;
    }

    /**
     * Extends the lineage with a committed record, and adds any resulting state table update to
     * {@code changes}.
     */
    public void apply(BatchRecord record, StateChanges changes) {
        Lineage next = lineage.after(record);
        if (!next.epochs().isEmpty()
                && next.epochs().getLast().startPosition() == lineage.endPosition()) {
            changes.put(KEY, next.encode());
        }
        lineage = next;
    }
}
