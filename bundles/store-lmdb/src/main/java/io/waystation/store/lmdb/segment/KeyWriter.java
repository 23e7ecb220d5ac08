package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.index.KeyList;
import io.waystation.store.lmdb.segment.SegmentMeta.KeyRun;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the keys of one flush to a segment as a sorted run. Small runs from earlier flushes are
 * merged into it, so that a low message rate does not create many tiny runs.
 */
final class KeyWriter {
    /**
     * The maximum number of entries in a small run of the key index. Larger runs are merged only
     * when their segment is sealed.
     */
    private static final int SMALL_RUN_ENTRIES = 16_384;

    private final WriteTxn txn;
    private int[] hashes;
    private long[] positions;
    private int count;

    private KeyWriter(WriteTxn txn, int expected) {
        this.txn = txn;
        this.hashes = new int[expected];
        this.positions = new long[expected];
    }

    /**
     * Writes the keys of the messages at or after a position.
     *
     * @return the segment's key runs after the write
     */
    static List<KeyRun> write(WriteTxn txn, List<KeyRun> runs, KeyList keys, long fromPosition) {
        KeyWriter writer = new KeyWriter(txn, keys.count());
        for (int i = 0; i < keys.count(); i++) {
            if (keys.position(i) >= fromPosition) {
                writer.add(keys.hash(i), keys.position(i));
            }
        }
        return writer.count == 0 ? runs : writer.write(runs);
    }

    private List<KeyRun> write(List<KeyRun> runs) {
        List<KeyRun> after = new ArrayList<>(runs);
        int number = runs.isEmpty() ? 1 : runs.getLast().number() + 1;
        while (!after.isEmpty()
                && after.getLast().entries() <= Math.min(count, SMALL_RUN_ENTRIES)) {
            absorb(after.removeLast());
        }
        after.add(writeSorted(number));
        return after;
    }

    /** Moves the entries of an existing run into this writer and deletes the run. */
    private void absorb(KeyRun run) {
        ByteBuffer key = SegmentKeys.keys(txn.newKey(), run.number(), 0, 0);
        while (txn.ceiling(key, SegmentKeys.KEYS_PREFIX_LENGTH)) {
            ByteBuffer block = KeyBlocks.verifiedBlock(txn);
            for (int i = 0; i < KeyBlocks.count(block); i++) {
                add(KeyBlocks.hash(block, i), KeyBlocks.position(block, i));
            }
            delete(txn);
            key = SegmentKeys.keys(txn.newKey(), run.number(), 0, 0);
        }
    }

    /** Deletes the key at the transaction's cursor. */
    static void delete(WriteTxn txn) {
        ByteBuffer found = copy(txn);
        txn.delete(txn.newKey().put(found).flip());
    }

    private static ByteBuffer copy(View view) {
        ByteBuffer key = view.key();
        return ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip();
    }

    private void add(int hash, long position) {
        if (count == hashes.length) {
            int size = Math.max(64, count * 2);
            hashes = Arrays.copyOf(hashes, size);
            positions = Arrays.copyOf(positions, size);
        }
        hashes[count] = hash;
        positions[count] = position;
        count++;
    }

    private KeyRun writeSorted(int number) {
        KeyBlocks.Writer writer = new KeyBlocks.Writer(txn, number);
        long[] order = new long[count];
        for (int i = 0; i < count; i++) {
            // Flip the sign bit, so that the signed sort orders the hashes as unsigned.
            order[i] = ((long) (hashes[i] ^ Integer.MIN_VALUE) << Integer.SIZE) | i;
        }
        Arrays.sort(order);
        sortTies(order);
        for (long entry : order) {
            writer.add(hashes[(int) entry], positions[(int) entry]);
        }
        return writer.finish();
    }

    /**
     * Sorts entries with equal hashes by position. They can be out of order because entries from
     * older runs are added last.
     */
    private void sortTies(long[] order) {
        int from = 0;
        for (int i = 1; i <= count; i++) {
            if (i == count || hashes[(int) order[i]] != hashes[(int) order[from]]) {
                if (i - from > 1) {
                    sortByPosition(order, from, i);
                }
                from = i;
            }
        }
    }

    private void sortByPosition(long[] order, int from, int to) {
        long high = order[from] & 0xFFFF_FFFF_0000_0000L;
        Integer[] entries = new Integer[to - from];
        for (int i = from; i < to; i++) {
            entries[i - from] = (int) order[i];
        }
        Arrays.sort(entries, (a, b) -> Long.compare(positions[a], positions[b]));
        for (int i = from; i < to; i++) {
            order[i] = high | entries[i - from];
        }
    }
}
