package io.waystation.internal.tls;

import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

/**
 * Creates TLS exceptions whose messages are meant for operators. They have no cause, because a node
 * that fails to start prints only the message of the root cause.
 */
final class TlsErrors {
    static final Text NO_CERTIFICATE =
            Text.of("NO_CERTIFICATE", "no certificate found: use the file that the CA issued")
                    .at("pem");

    private TlsErrors() {}

    static WaystationException of(String format, @Nullable Object... arguments) {
        return new WaystationException(
                WaystationException.Category.ERROR, String.format(format, arguments));
    }

    static WaystationException of(Text message) {
        return new WaystationException(WaystationException.Category.ERROR, message);
    }
}
