package io.waystation.broker.group.lineage;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.Lineage;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.StateChanges;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The lineage of the applied log. It is stored only when an epoch starts. Changed on the group's
 * executor; readable on any thread.
 */
public final class LineageState {
    /** State key of the encoded lineage as of the first record of the newest epoch. */
    private static final byte[] KEY = {'L', 'n'};

    private volatile Lineage lineage;

    /** Loads the lineage from a store that applies no record meanwhile. */
    public LineageState(GroupStore store) {
        byte[] value = store.state().get(KEY);
        Lineage stored = value == null ? Lineage.EMPTY : Lineage.decode(ByteBuffer.wrap(value));
        long end = store.status().appliedPosition();
        lineage =
                new Lineage(
                        stored.logId(),
                        stored.epochs(),
                        end,
                        StoreLineage.checksumBefore(store.log(), end));
    }

    /** Returns whether a key of the state holds the lineage. */
    public static boolean isKey(byte[] key) {
        return Arrays.equals(key, KEY);
    }

    /** Returns the lineage up to the last applied record. */
    public Lineage get() {
        return lineage;
    }

    /** Applies a committed record. */
    public void apply(BatchRecord record, StateChanges changes) {
        Lineage next = lineage.after(record);
        if (!next.epochs().isEmpty()
                && next.epochs().getLast().startPosition() == lineage.endPosition()) {
            changes.put(KEY, next.encode());
        }
        lineage = next;
    }
}
