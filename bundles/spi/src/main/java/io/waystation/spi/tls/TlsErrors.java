package io.waystation.spi.tls;

import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

/**
 * Creates TLS exceptions whose messages are meant for operators. They have no cause, because a node
 * that fails to start prints only the message of the root cause.
 */
final class TlsErrors {
    private TlsErrors() {}

    static WaystationException of(String format, @Nullable Object... arguments) {
        return new WaystationException(
                WaystationException.Category.ERROR, String.format(format, arguments));
    }
}
