package io.waystation.store.lmdb.index;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageEntry;

import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * The in-memory key index: the key hashes and log positions of messages that are not yet in LMDB,
 * in the order in which they were applied. Only the applying thread adds entries. Any thread may
 * read, and must ignore entries beyond the applied position.
 */
public final class KeyList {
    private static final int INITIAL_CAPACITY = 64;

    private int[] hashes = new int[INITIAL_CAPACITY];
    private long[] positions = new long[INITIAL_CAPACITY];
    private volatile int count;

    /**
     * Folds a 64-bit key hash into the 32 bits that the index stores. Different keys can collide.
     */
    public static int fold(long keyHash) {
        return (int) (keyHash ^ (keyHash >>> Integer.SIZE));
    }

    /**
     * Stores an entry at the given slot and returns the next slot. The entry becomes visible after
     * {@link #publish}. Only the applying thread may call this method.
     */
    public int add(int slot, long keyHash, long position) {
        if (slot == hashes.length) {
            hashes = Arrays.copyOf(hashes, slot * 2);
            positions = Arrays.copyOf(positions, slot * 2);
        }
        hashes[slot] = fold(keyHash);
        positions[slot] = position;
        return slot + 1;
    }

    /** Stores the keys of a message like {@link #add}, and returns the next slot. */
    public int addKeys(int slot, BatchRecord.Entries message) {
        int next = slot;
        int keys = Math.min(MessageEntry.keyCount(message), MessageEntry.TRACE_KEYS_MAX);
        for (int i = 0; i < keys; i++) {
            next = add(next, MessageEntry.keyHash(message, i), message.position());
        }
        return next;
    }

    public void publish(int newCount) {
        count = newCount;
    }

    public int count() {
        return count;
    }

    public int hash(int ordinal) {
        return hashes[ordinal];
    }

    public long position(int ordinal) {
        return positions[ordinal];
    }

    /**
     * Visits the log positions in {@code [from, to)} of the messages with a given key hash, newest
     * first.
     *
     * @return false if the visitor stopped the iteration
     */
    public boolean walk(int hash, long from, long to, LongPredicate visitor) {
        for (int i = countBefore(to) - 1; i >= 0 && positions[i] >= from; i--) {
            if (hashes[i] == hash && !visitor.test(positions[i])) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number of entries before a position. Positions never decrease. */
    private int countBefore(long position) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (positions[middle] < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
