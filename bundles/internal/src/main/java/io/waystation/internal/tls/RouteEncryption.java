package io.waystation.internal.tls;

import java.util.Locale;

/** How a node's open connections to the other name servers are protected. */
public enum RouteEncryption {
    /** All connections are encrypted and authenticated. */
    ENCRYPTED,
    /** The connections are not encrypted, because the cluster has no secret. */
    PLAINTEXT,
    /** The name server has no connection to another one. */
    UNCONNECTED,
    /** The node exchanges no routes: it is standalone, or runs no name server. */
    NONE,
    /** The node has not reported this. */
    UNKNOWN;

    /** Returns the name as it is written in the TLS status. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
