package io.waystation.broker.group.lineage;

import io.waystation.internal.log.Lineage;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

/**
 * Reads and compares the {@link Lineage} of open stores. The stores must not change during a call.
 * All methods block.
 */
public final class StoreLineage {
    private StoreLineage() {}

    /**
     * Returns the lineage (history of epochs) of a store's applied records, all of which are
     * committed.
     */
    public static Lineage applied(GroupStore store) {
        return new LineageState(store).get();
    }

    /** Returns the lineage of the records that a snapshot's state reflects. */
    public static Lineage applied(SnapshotLog snapshot) {
        Lineage saved = snapshot.state(LineageState.KEY).map(Lineage::decode).orElse(Lineage.EMPTY);
        return new Lineage(saved.logId(), saved.epochs(), snapshot.extent().statePosition(), 0);
    }

    /**
     * Returns the lineage (history of epochs) of a store's whole log, including records that are
     * not applied yet.
     */
    public static Lineage appended(GroupStore store) {
        Lineage lineage = applied(store);
        for (LogFrame frame : store.log().behind(store.appliedIndex())) {
            if (frame.kind() == FrameKind.RECORD) {
                lineage = lineage.after(BatchRecord.of(frame.payload()));
            }
        }
        return lineage;
    }

    /**
     * Returns whether two stores are proven to have the same records up to the given position. The
     * lineages may be inconclusive, for example for logs without epoch ids. In that case, this
     * method compares the checksums of the records that end at that position.
     */
    public static boolean agreeUpTo(GroupStore first, GroupStore second, long position) {
        Lineage.Comparison comparison = appended(first).compare(appended(second));
        if (comparison.relation() != Lineage.Relation.UNKNOWN) {
            return position <= comparison.commonPosition();
        }
        int checksum = checksumBefore(first.log(), position);
        return position == 0
                || (checksum != 0 && checksum == checksumBefore(second.log(), position));
    }

    /** Returns the checksum of the record that ends at a position, or 0 if none can be read. */
    static int checksumBefore(MessageLog log, long position) {
        try {
            long index = position == 0 ? -1 : log.indexOf(position - 1);
            LogFrame frame = index < 0 ? null : log.read(index);
            BatchRecord record = frame == null ? null : BatchRecord.of(frame.payload());
            return record != null && record.endPosition() == position ? record.crc() : 0;
        } catch (WaystationException damaged) {
            // A damaged record cannot be compared, and must not prevent the store from opening.
            return 0;
        }
    }
}
