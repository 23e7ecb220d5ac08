package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.index.Run;

import java.nio.ByteBuffer;

/**
 * Writes queue index entries to a segment as packed runs, keyed by queue and first offset. An
 * existing run is filled before a new one is started.
 */
final class RunWriter {
    /** The maximum number of entries in a run. Two full runs fill one LMDB page. */
    static final int ENTRIES_MAX = 160;

    static final int HEADER_LENGTH = CheckedValue.HEADER_LENGTH + Long.BYTES;

    /**
     * The size in bytes of a queue index entry, which holds a message's log position and the hash
     * of its tags.
     */
    static final int ENTRY_LENGTH = Long.BYTES + Integer.BYTES;

    private final WriteTxn txn;
    private final ByteBuffer value =
            ByteBuffer.allocateDirect(HEADER_LENGTH + ENTRIES_MAX * ENTRY_LENGTH);

    RunWriter(WriteTxn txn) {
        this.txn = txn;
    }

    /** Writes the entries of a run with ordinals in {@code [from, to)}. */
    void put(long queue, Run run, int from, int to) {
        int next = from;
        if (next < to) {
            next = extendLastRun(queue, run, next, to);
        }
        while (next < to) {
            long previousEndOffset = next == 0 ? run.previousEndOffset() : run.firstOffset() + next;
            value.clear().position(CheckedValue.HEADER_LENGTH);
            value.putLong(previousEndOffset);
            int end = Math.min(to, next + ENTRIES_MAX);
            putValue(queue, run.firstOffset() + next, run, next, end);
            next = end;
        }
    }

    /**
     * Appends index entries to the queue's last stored run, if that run has room and ends at the
     * first new offset. Returns the ordinal of the first entry that remains to be written.
     */
    private int extendLastRun(long queue, Run run, int from, int to) {
        long offset = run.firstOffset() + from;
        ByteBuffer key = SegmentKeys.run(txn.newKey(), queue, offset);
        if (!txn.floor(key, SegmentKeys.QUEUE_PREFIX_LENGTH)) {
            return from;
        }
        StoredRun last = StoredRun.of(txn);
        int room = ENTRIES_MAX - last.count();
        if (last.endOffset() != offset || room <= 0) {
            return from;
        }
        int end = Math.min(to, from + room);
        value.clear();
        value.put(txn.value().duplicate());
        putValue(queue, last.firstOffset(), run, from, end);
        return end;
    }

    private void putValue(long queue, long firstOffset, Run run, int from, int to) {
        for (int i = from; i < to; i++) {
            value.putLong(run.position(i)).putInt(run.tagsHash(i));
        }
        ByteBuffer key = SegmentKeys.run(txn.newKey(), queue, firstOffset);
        CheckedValue.seal(key, value.flip());
        txn.put(key, value);
    }
}
