package io.waystation.management.security.connection;

import io.waystation.internal.access.ClientAccess;

import java.util.Comparator;

/** The orders of the list of connections. Rates sort from the highest. */
public enum ConnectionOrder {
    OLDEST,
    NEWEST,
    REQUESTS,
    BYTES_IN,
    BYTES_OUT;

    Comparator<ConnectedClient> comparator() {
        Comparator<ConnectedClient> first =
                Comparator.comparingDouble(client ->
                        switch (this) {
                            case OLDEST -> (double) client.openedAtMs();
                            case NEWEST -> (double) -client.openedAtMs();
                            case REQUESTS -> -client.requestsPerSecond();
                            case BYTES_IN -> -client.bytesInPerSecond();
                            case BYTES_OUT -> -client.bytesOutPerSecond();
                        });
        return Comparator.<ConnectedClient, Boolean>comparing(
                        client -> ClientAccess.NODE_USER.equals(client.user()))
                .thenComparing(first)
                .thenComparing(ConnectedClient::node)
                .thenComparing(ConnectedClient::id);
    }
}
