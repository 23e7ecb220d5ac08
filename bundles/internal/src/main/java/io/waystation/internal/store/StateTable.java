package io.waystation.internal.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A key-value table that holds the state derived from the committed log. Keys are sorted in
 * unsigned byte order. Each call sees a consistent snapshot. Thread-safe; may read from disk.
 */
@ProviderType
public interface StateTable {

    byte @Nullable [] get(byte[] key);

    /**
     * Visits, in key order, the entries whose keys start with {@code prefix}. The scan begins at
     * the key {@code from}, inclusive.
     */
    void scan(byte[] prefix, byte[] from, Visitor visitor);

    /**
     * Like {@link #scan(byte[], byte[], Visitor)}, but visits at most {@code limit} entries, so
     * that the snapshot need not cover the rest of the range.
     */
    default void scan(byte[] prefix, byte[] from, int limit, Visitor visitor) {
        int[] left = {limit};
        if (limit > 0) {
            scan(prefix, from, (key, value) -> visitor.visit(key, value) && --left[0] > 0);
        }
    }

    /** Receives the entries of a scan. It may keep the key and value arrays after the call. */
    @FunctionalInterface
    @ConsumerType
    interface Visitor {
        /** Visits one entry, and returns false to stop the scan. */
        boolean visit(byte[] key, byte[] value);
    }
}
