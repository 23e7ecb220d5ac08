package io.waystation.internal.tls;

import java.util.Locale;

/** The TLS mode of the client and name-server ports, from least to most strict. */
public enum TlsPolicy {
    /** Only plaintext connections are accepted. */
    DISABLED,
    /** Clients may use TLS or plaintext; nodes use TLS. */
    PERMISSIVE,
    /** Only TLS connections are accepted. */
    ENFORCING;

    /**
     * Parses the name of a TLS mode, ignoring case. If the name is unknown, throws a {@code
     * WaystationException} that lists the valid names.
     */
    public static TlsPolicy parse(String name) {
        try {
            return valueOf(name.strip().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw TlsErrors.of(
                    "Unknown TLS mode '%s': use disabled, permissive or enforcing", name);
        }
    }

    /** Returns this TLS mode or the given one, whichever is stricter. */
    public TlsPolicy atLeast(TlsPolicy other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Returns the name as it is written in settings. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
