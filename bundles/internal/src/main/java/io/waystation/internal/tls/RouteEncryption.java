package io.waystation.internal.tls;

import java.util.Locale;

/** How a node's open connections to the other name servers are protected. */
public enum RouteEncryption {
    /** All connections are encrypted and authenticated. */
    ENCRYPTED,
    /**
     * At least one connection is not encrypted: its peer runs an earlier release, or the cluster
     * has no secret.
     */
    PLAINTEXT,
    /** The name server has no connection to another one. */
    UNCONNECTED,
    /** The node exchanges no routes: it is standalone, or runs no name server. */
    NONE,
    /** The node runs an earlier release, which does not report this. */
    UNKNOWN;

    /** Returns the name as it is written in the TLS status. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
