package io.waystation.spi.access;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;

/** The node service that supplies access control rules to brokers. */
@ProviderType
public interface ClientAccess {
    /** The file, relative to the node's home, that exists while access control is on. */
    String MARKER = "etc/access-control.enabled";

    /** Returns the current rules. Called for each request; thread-safe and non-blocking. */
    AccessRules rules();

    /**
     * Returns an explanation and the remedy if the node refuses all clients because it has lost its
     * list of client users; otherwise empty. Thread-safe and non-blocking.
     */
    default Optional<String> lockout() {
        return Optional.empty();
    }

    /** Adds a change to the audit log. Thread-safe; never blocks. */
    default void audit(ClientChange change) {
        // The default implementation has no audit log.
    }
}
