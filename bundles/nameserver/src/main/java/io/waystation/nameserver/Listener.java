package io.waystation.nameserver;

import io.waystation.internal.route.PublishedAddress;

/**
 * The port through which a client has reached the name server
 * (docs/design/cluster.md#external-addresses).
 */
enum Listener {
    INTERNAL,
    EXTERNAL;

    /** Returns a replica's address for this port's clients. */
    String choose(String internal, String external) {
        return this == EXTERNAL && !external.isEmpty() ? external : internal;
    }

    /** Returns the load balancer's address for this port's clients, or an empty string. */
    String choose(PublishedAddress published) {
        return this == EXTERNAL ? published.external() : published.internal();
    }
}
