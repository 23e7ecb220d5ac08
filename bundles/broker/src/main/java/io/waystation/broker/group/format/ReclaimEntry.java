package io.waystation.broker.group.format;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * The body of a {@code RECLAIM} entry, which deletes the oldest messages of single queues. Layout:
 * both positions as int64, then int64 queue and int64 first offset for each queue.
 *
 * @param position the reclaim position, before which replicas may rewrite their segments
 * @param wantedPosition the end of the deleted messages. The reclaim position follows once nobody
 *     needs the frames before it, possibly under another master
 * @param firstOffsets the new first offsets, by queue identifier
 */
public record ReclaimEntry(long position, long wantedPosition, Map<Long, Long> firstOffsets) {
    private static final byte[] WANTED_POSITION = {'K', 1};

    /** Returns the wanted position of the last applied entry, or 0. */
    public static long wantedPosition(StateTable state) {
        byte[] value = state.get(WANTED_POSITION);
        return value == null ? 0 : StateKeys.number(value, 0);
    }

    /** Applies the entries of a record. Call it before the store applies that record. */
    public static void apply(BatchRecord record, GroupStore store, StateChanges changes) {
        if (!record.contains(EntryKind.RECLAIM)) {
            return;
        }
        long wanted = wantedPosition(store.state());
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            if (entries.kind() == EntryKind.RECLAIM) {
                ReclaimEntry entry = decode(entries.body());
                store.reclaim(entry.position, entry.firstOffsets);
                wanted = Math.max(wanted, entry.wantedPosition);
            }
        }
        changes.put(WANTED_POSITION, StateKeys.number(wanted));
    }

    public static ReclaimEntry decode(ByteBuffer in) {
        ReclaimEntry entry = new ReclaimEntry(in.getLong(), in.getLong(), new TreeMap<>());
        while (in.hasRemaining()) {
            entry.firstOffsets.put(in.getLong(), in.getLong());
        }
        return entry;
    }

    public int length() {
        return length(firstOffsets.size());
    }

    public static int length(int queues) {
        return (1 + queues) * 2 * Long.BYTES;
    }

    public void encode(ByteBuffer out) {
        out.putLong(position).putLong(wantedPosition);
        firstOffsets.forEach((queue, offset) -> out.putLong(queue).putLong(offset));
    }
}
