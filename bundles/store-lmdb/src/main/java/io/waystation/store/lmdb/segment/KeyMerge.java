package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.segment.SegmentMeta.KeyRun;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.PriorityQueue;

/** Merges the sorted key runs of a segment into one. An instance is a cursor over one input run. */
final class KeyMerge {
    private final WriteTxn txn;
    private final int number;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private int entry;

    private KeyMerge(WriteTxn txn, int number) {
        this.txn = txn;
        this.number = number;
        load(0, 0);
    }

    /** Replaces the given runs with one merged run, and adds all their keys to a filter. */
    static KeyRun merge(WriteTxn txn, List<KeyRun> runs, KeyFilter filter) {
        int number = runs.isEmpty() ? 1 : runs.getLast().number() + 1;
        KeyBlocks.Writer writer = new KeyBlocks.Writer(txn, number);
        // The merge keeps one block per run in memory, and there are few runs.
        PriorityQueue<KeyMerge> heads = new PriorityQueue<>(KeyMerge::compare);
        for (KeyRun run : runs) {
            KeyMerge head = new KeyMerge(txn, run.number());
            if (head.hasEntry()) {
                heads.add(head);
            }
        }
        for (KeyMerge head = heads.poll(); head != null; head = heads.poll()) {
            writer.add(head.hash(), head.position());
            filter.add(head.hash());
            if (head.advance()) {
                heads.add(head);
            }
        }
        KeyRun merged = writer.finish();
        runs.forEach(run -> deleteRun(txn, run.number()));
        return merged;
    }

    private static void deleteRun(WriteTxn txn, int number) {
        ByteBuffer key = SegmentKeys.keys(txn.newKey(), number, 0, 0);
        while (txn.ceiling(key, SegmentKeys.KEYS_PREFIX_LENGTH)) {
            KeyWriter.delete(txn);
            key = SegmentKeys.keys(txn.newKey(), number, 0, 0);
        }
    }

    private static int compare(KeyMerge a, KeyMerge b) {
        int order = Integer.compareUnsigned(a.hash(), b.hash());
        return order != 0 ? order : Long.compare(a.position(), b.position());
    }

    private boolean hasEntry() {
        return entry < KeyBlocks.count(block);
    }

    private int hash() {
        return KeyBlocks.hash(block, entry);
    }

    private long position() {
        return KeyBlocks.position(block, entry);
    }

    private boolean advance() {
        int lastHash = hash();
        long lastPosition = position();
        entry++;
        if (!hasEntry()) {
            load(lastHash, lastPosition + 1);
        }
        return hasEntry();
    }

    /**
     * Loads the first block of this run that starts at or after the given (hash, position) pair.
     * The block is copied, because writes can move LMDB's data.
     */
    private void load(int hash, long position) {
        entry = 0;
        ByteBuffer key = SegmentKeys.keys(txn.newKey(), number, hash, position);
        if (txn.ceiling(key, SegmentKeys.KEYS_PREFIX_LENGTH)) {
            ByteBuffer found = KeyBlocks.verifiedBlock(txn);
            block = ByteBuffer.allocate(found.limit()).put(found).flip();
        } else {
            block = ByteBuffer.allocate(0);
        }
    }
}
