package io.waystation.store.lmdb.reclaim;

import io.waystation.internal.store.PinLists;
import io.waystation.spi.Check;
import io.waystation.store.lmdb.state.DurableState;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * The state rows that pin entries. Immutable.
 *
 * @param prefixes those of the rows that pin one entry each
 */
record PinRows(List<byte[]> prefixes, List<PinLists> lists) {
    static final long NONE = Long.MAX_VALUE;

    /** Returns the first pinned position at or after the given one, or {@link #NONE}. */
    long firstFrom(DurableState state, long position) {
        long first = NONE;
        for (byte[] prefix : prefixes) {
            first = Math.min(first, keyFrom(state, prefix, position));
        }
        for (PinLists rows : lists) {
            first = Math.min(first, listedFrom(state, rows, position));
        }
        return first;
    }

    private static long listedFrom(DurableState state, PinLists rows, long position) {
        byte[] prefix = rows.prefix();
        for (long last = keyFrom(state, prefix, position);
                last != NONE;
                last = keyFrom(state, prefix, last + 1)) {
            for (long listed :
                    rows.positions(Objects.requireNonNull(state.get(key(prefix, last))))) {
                if (listed >= position) {
                    return listed;
                }
            }
        }
        return NONE;
    }

    private static long keyFrom(DurableState state, byte[] prefix, long position) {
        byte[] from = key(prefix, position);
        byte[] key = state.firstKey(prefix, from);
        if (key == null) {
            return NONE;
        }
        Check.that(key.length == from.length, "a pin's key has %s bytes", key.length);
        return ByteBuffer.wrap(key).getLong(prefix.length);
    }

    private static byte[] key(byte[] prefix, long position) {
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(position)
                .array();
    }
}
