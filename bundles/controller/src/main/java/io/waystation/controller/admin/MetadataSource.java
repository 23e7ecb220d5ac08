package io.waystation.controller.admin;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Publishes the controller's state to the listeners on this node. The service exists on every
 * cluster node, but not on a standalone node. Thread-safe.
 */
@ProviderType
public interface MetadataSource {

    /**
     * Adds a listener without blocking. It receives the current snapshot at once, on another
     * thread, if there is one. None exists until a leader has responded, so a listener that is
     * needed earlier must start from a durable copy of its own.
     *
     * @param name what the listener keeps current, for the log
     */
    Subscription subscribe(String name, MetadataListener listener);

    /** One listener's registration. Thread-safe. */
    @ProviderType
    interface Subscription extends AutoCloseable {

        /**
         * Fetches the state, and blocks until this listener has applied a response that was
         * requested after the call began. Throws what the listener throws.
         *
         * @throws io.waystation.spi.WaystationException {@code RETRY} if no leader responds
         */
        void refresh();

        /** Removes the listener, and waits up to ten seconds for a call in progress. */
        @Override
        void close();
    }
}
