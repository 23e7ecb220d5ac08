package io.waystation.store.lmdb.index;

/**
 * The index entries of one queue for a range of consecutive offsets: each message's log position
 * and tags hash.
 */
public interface Run {

    long firstOffset();

    /**
     * Returns the end offset (exclusive) of the queue's messages before this run. If it is less
     * than {@link #firstOffset}, the offsets in between were skipped.
     */
    long previousEndOffset();

    int count();

    /** Returns the log position of a message's entry. Positions increase with the ordinal. */
    long position(int ordinal);

    int tagsHash(int ordinal);

    default long endOffset() {
        return firstOffset() + count();
    }

    /**
     * Returns the ordinal of the first message at or after a position, or {@link #count} if there
     * is none.
     */
    default int ordinalFrom(long position) {
        int low = 0;
        int high = count();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (position(middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
