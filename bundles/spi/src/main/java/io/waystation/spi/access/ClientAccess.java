package io.waystation.spi.access;

import org.osgi.annotation.versioning.ProviderType;

/** Tells the brokers of a node what clients may do; a service on each node. */
@ProviderType
public interface ClientAccess {

    /** The rules as they are now. Any thread; never blocks, and is asked for each request. */
    AccessRules rules();

    /** Adds a change to the audit log. Thread-safe; never blocks. */
    default void audit(ClientChange change) {
        // Outside a node there is no audit log.
    }
}
