package io.waystation.store.lmdb.env;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The key ranges of an immutable LMDB file whose pages have been checked, so that a cursor can
 * safely move within them. Thread-safe.
 */
final class CheckedKeys {
    /**
     * The maximum number of checked key ranges to keep. When it is reached, all ranges are
     * discarded, and their pages are checked again on their next use.
     */
    private static final int RANGES_MAX = 256;

    /**
     * Maps the start of each range to its end. Null means unbounded, and a null start sorts first.
     */
    private final NavigableMap<byte @Nullable [], byte @Nullable []> ranges =
            new TreeMap<>(Arrays::compareUnsigned);

    synchronized boolean contains(byte[] key) {
        Map.Entry<byte @Nullable [], byte @Nullable []> range = ranges.floorEntry(key);
        return range != null
                && (range.getValue() == null || Arrays.compareUnsigned(key, range.getValue()) < 0);
    }

    /**
     * Adds the range {@code [low, high)}. If an existing range ends at {@code low}, the two are
     * merged.
     */
    synchronized void add(byte @Nullable [] low, byte @Nullable [] high) {
        if (ranges.size() >= RANGES_MAX) {
            ranges.clear();
        }
        Map.Entry<byte @Nullable [], byte @Nullable []> before = ranges.lowerEntry(low);
        boolean isAdjacent = before != null && Arrays.equals(before.getValue(), low);
        ranges.put(before != null && isAdjacent ? before.getKey() : low, high);
    }
}
