package io.waystation.spi.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The state derived from the committed log, as keys and values in unsigned byte order. Each call
 * sees a consistent snapshot. Thread-safe; may read from disk.
 */
@ProviderType
public interface StateTable {

    byte @Nullable [] get(byte[] key);

    /** Visits the keys with a prefix in order, starting at a key (inclusive). */
    void scan(byte[] prefix, byte[] from, Visitor visitor);

    /** Visits keys and values, and may retain both. */
    @FunctionalInterface
    @ConsumerType
    interface Visitor {
        /** Visits one entry, and returns false to stop the scan. */
        boolean visit(byte[] key, byte[] value);
    }
}
