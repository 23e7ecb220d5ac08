package io.waystation.spi.access;

import org.osgi.annotation.versioning.ProviderType;

/** The node service that supplies access control rules to brokers. */
@ProviderType
public interface ClientAccess {

    /** Returns the current rules. Called for each request; thread-safe and non-blocking. */
    AccessRules rules();

    /** Adds a change to the audit log. Thread-safe; never blocks. */
    default void audit(ClientChange change) {
        // Outside a node there is no audit log.
    }
}
