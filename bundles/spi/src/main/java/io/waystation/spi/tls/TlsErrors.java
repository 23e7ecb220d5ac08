package io.waystation.spi.tls;

import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

/** Creates operator errors. They have no cause, because a failed start prints the innermost one. */
final class TlsErrors {
    private TlsErrors() {}

    static WaystationException of(String format, @Nullable Object... arguments) {
        return new WaystationException(
                WaystationException.Category.ERROR, String.format(format, arguments));
    }
}
