package io.waystation.controller.admin;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Publishes the controller's state to the listeners on this node. The service exists on every
 * cluster node, but not on a standalone node. Thread-safe.
 */
@ProviderType
public interface MetadataSource {

    /**
     * Adds a listener without blocking. If a snapshot exists, the listener receives it immediately,
     * on another thread. No snapshot exists until a leader has responded, so a listener that needs
     * the state earlier must start from its own durable copy.
     *
     * @param name a description of the data that the listener updates, used in log messages
     */
    Subscription subscribe(String name, MetadataListener listener);

    /** One listener's registration. Thread-safe. */
    @ProviderType
    interface Subscription extends AutoCloseable {

        /**
         * Fetches the controller's state, and blocks until this listener has applied it. The state
         * comes from a request that was sent after this call began. An exception from the listener
         * is propagated to the caller.
         *
         * @throws io.waystation.spi.WaystationException {@code RETRY} if no leader responds
         */
        void refresh();

        /** Removes the listener, and waits up to ten seconds for a call in progress. */
        @Override
        void close();
    }
}
