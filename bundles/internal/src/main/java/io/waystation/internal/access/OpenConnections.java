package io.waystation.internal.access;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/** A node service that lists the client connections of some ports. Thread-safe and non-blocking. */
@ProviderType
public interface OpenConnections {

    List<OpenConnection> list();

    /**
     * Closes a connection within about a second. The client may connect again.
     *
     * @return false if this service has no such connection
     */
    boolean disconnect(String id);
}
