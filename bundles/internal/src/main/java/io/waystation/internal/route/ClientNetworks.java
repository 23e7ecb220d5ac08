package io.waystation.internal.route;

import org.osgi.annotation.versioning.ProviderType;

/** The node service that maps client addresses to zones. */
@ProviderType
public interface ClientNetworks {

    /**
     * Returns the current mapping of client addresses to zones. Called for each request;
     * thread-safe and non-blocking.
     */
    ZoneNetworks now();
}
