package io.waystation.spi.log;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Small durable values that a strategy stores with its log, such as a vote. Thread-safe; methods
 * block.
 */
@ProviderType
public interface LogMeta {

    /**
     * Returns a stored value, or null if there is none.
     *
     * @param name 1 to 64 letters, digits, {@code -}
     */
    byte @Nullable [] get(String name);

    /** Stores a value of at most 64 KiB, atomically and durably. */
    void put(String name, byte[] value);
}
