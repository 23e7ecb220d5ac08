package io.waystation.store.lmdb.segment;

import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;

import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * Reads and writes the sorted runs of a segment's key index. A run consists of blocks of (hash,
 * position) pairs, and each block is keyed by its run number and first pair.
 */
final class KeyBlocks {
    private static final int ENTRY_LENGTH = Integer.BYTES + Long.BYTES;
    private static final int ENTRIES_MAX = 160;

    private KeyBlocks() {}

    /**
     * Writes one sorted run of the key index. The (hash, position) pairs must be added in ascending
     * order, with hashes compared as unsigned.
     */
    static final class Writer {
        private final WriteTxn txn;
        private final int run;
        private final ByteBuffer value =
                ByteBuffer.allocateDirect(CheckedValue.HEADER_LENGTH + ENTRIES_MAX * ENTRY_LENGTH);
        private int entries;

        Writer(WriteTxn txn, int run) {
            this.txn = txn;
            this.run = run;
            value.position(CheckedValue.HEADER_LENGTH);
        }

        void add(int hash, long position) {
            value.putInt(hash).putLong(position);
            entries++;
            if (!value.hasRemaining()) {
                putBlock();
            }
        }

        /** Writes the last block and returns the run's descriptor. */
        SegmentMeta.KeyRun finish() {
            if (value.position() > CheckedValue.HEADER_LENGTH) {
                putBlock();
            }
            return new SegmentMeta.KeyRun(run, entries);
        }

        private void putBlock() {
            value.flip();
            ByteBuffer key =
                    SegmentKeys.keys(txn.newKey(), run, hash(value, 0), position(value, 0));
            CheckedValue.seal(key, value);
            txn.put(key, value);
            value.clear().position(CheckedValue.HEADER_LENGTH);
        }
    }

    /**
     * Visits the log positions in {@code [from, to)} that one run of the key index lists for a key
     * hash, newest first.
     *
     * @return false if the visitor stopped the iteration
     */
    static boolean walk(View view, int run, int hash, long from, long to, LongPredicate visitor) {
        long before = to;
        while (before > from) {
            // Find the last block that starts at or before the greatest (hash, position) pair not
            // yet visited.
            ByteBuffer key = SegmentKeys.keys(view.newKey(), run, hash, before - 1);
            if (!view.floor(key, SegmentKeys.KEYS_PREFIX_LENGTH)) {
                return true;
            }
            ByteBuffer block = verifiedBlock(view);
            for (int i = count(block) - 1; i >= 0; i--) {
                int order = Integer.compareUnsigned(hash(block, i), hash);
                long position = position(block, i);
                if (order < 0 || (order == 0 && position < from)) {
                    return true;
                }
                if (order == 0 && position < before) {
                    if (!visitor.test(position)) {
                        return false;
                    }
                    before = position;
                }
            }
        }
        return true;
    }

    /**
     * Returns the block at a view's cursor after verifying its checksum. It is valid while the view
     * is open.
     */
    static ByteBuffer verifiedBlock(View view) {
        ByteBuffer key = view.key();
        ByteBuffer block = view.value().slice();
        if (!CheckedValue.isIntact(key, block)) {
            throw view.damaged("a block of the key index has the wrong checksum");
        }
        return block;
    }

    static int count(ByteBuffer block) {
        return (block.limit() - CheckedValue.HEADER_LENGTH) / ENTRY_LENGTH;
    }

    static int hash(ByteBuffer block, int entry) {
        return block.getInt(CheckedValue.HEADER_LENGTH + entry * ENTRY_LENGTH);
    }

    static long position(ByteBuffer block, int entry) {
        return block.getLong(CheckedValue.HEADER_LENGTH + entry * ENTRY_LENGTH + Integer.BYTES);
    }
}
