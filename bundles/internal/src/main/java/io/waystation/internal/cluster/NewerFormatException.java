package io.waystation.internal.cluster;

import io.waystation.spi.WaystationException;

/**
 * Signals that a file was written by a newer release. The file is not damaged, so it must not be
 * replaced or rebuilt.
 */
public final class NewerFormatException extends WaystationException {
    private static final long serialVersionUID = 1;

    public NewerFormatException(Category category, String message) {
        super(category, message);
    }
}
