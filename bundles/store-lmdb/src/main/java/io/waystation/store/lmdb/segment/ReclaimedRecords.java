package io.waystation.store.lmdb.segment;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.log.BatchRecord;

import java.util.List;
import java.util.function.Predicate;

/**
 * Salvages the records before a store's consecutive frames. Unlike a {@link RecordScan}, it
 * continues after damage.
 */
public final class ReclaimedRecords {
    private final Predicate<BatchRecord> visitor;
    private long damagedParts;

    private ReclaimedRecords(Predicate<BatchRecord> visitor) {
        this.visitor = visitor;
    }

    /** Implements {@link io.waystation.internal.store.GroupStore#visitReclaimed}. */
    public static long visit(Segments segments, long from, Predicate<BatchRecord> visitor) {
        ReclaimedRecords pass =
                new ReclaimedRecords(
                        record -> record.endPosition() <= from || visitor.test(record));
        Segment[] all = segments.all();
        for (int i = 0; i < all.length - 1 && all[i] != segments.firstConsecutive(); i++) {
            if (all[i + 1].basePosition() > from && !pass.visit(all[i], from)) {
                break;
            }
        }
        return pass.damagedParts;
    }

    private boolean visit(Segment segment, long from) {
        try (SegmentView view = segment.readOrThrow()) {
            for (SegmentView.Chunk chunk = view.chunkFrom(from);
                    chunk != null;
                    chunk = view.chunkFrom(chunk.endPosition())) {
                if (!intactRecords(view, chunk).stream().allMatch(visitor)) {
                    return false;
                }
            }
        } catch (StoreDamagedException recorded) {
            damagedParts++;
        }
        return true;
    }

    private List<BatchRecord> intactRecords(SegmentView view, SegmentView.Chunk chunk) {
        try {
            return view.records(chunk);
        } catch (StoreDamagedException recorded) {
            damagedParts++;
            return List.of();
        }
    }
}
