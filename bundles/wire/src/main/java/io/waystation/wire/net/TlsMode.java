package io.waystation.wire.net;

/** A server's TLS policy. The server detects TLS from a connection's first byte. */
public enum TlsMode {
    /** TLS connections are closed. */
    DISABLED,
    /** Both TLS and plaintext connections are accepted. */
    PERMISSIVE,
    /** Plain connections are closed. */
    ENFORCING
}
