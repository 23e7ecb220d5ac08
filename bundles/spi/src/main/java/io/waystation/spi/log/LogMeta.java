package io.waystation.spi.log;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A durable store for small values that a replication strategy keeps with its log, such as its vote
 * in an election. Thread-safe; methods block.
 */
@ProviderType
public interface LogMeta {

    /**
     * Returns a stored value, or null if there is none.
     *
     * @param name the value's name, of 1 to 64 letters, digits or hyphens
     */
    byte @Nullable [] get(String name);

    /** Stores a value of at most 64 KiB, atomically and durably. */
    void put(String name, byte[] value);
}
