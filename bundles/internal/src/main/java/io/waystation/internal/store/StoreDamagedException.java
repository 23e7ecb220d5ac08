package io.waystation.internal.store;

import io.waystation.spi.WaystationException;

/**
 * Signals that a store file is missing or corrupt. Retrying does not help, but another replica or a
 * backup may have the data. The message names the file.
 */
public final class StoreDamagedException extends WaystationException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception. The category is {@code ERROR} if only a read failed, or {@code FATAL}
     * if the store must stop.
     */
    public StoreDamagedException(Category category, String message) {
        super(category, message);
    }
}
