package io.waystation.internal.route;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Shows another cluster's brokers to this cluster's clients, during a migration. Bodies are in the
 * format of RocketMQ's remoting protocol. Thread-safe; called on I/O threads, so no method may
 * block.
 */
@ProviderType
public interface RouteOverlay {

    /** Changes nothing. */
    RouteOverlay NONE =
            new RouteOverlay() {

                @Override
                public boolean isReady() {
                    return true;
                }

                @Override
                public Optional<CompletableFuture<byte[]>> route(
                        String topic, Function<String, Optional<byte[]>> own) {
                    return Optional.empty();
                }

                @Override
                public Optional<CompletableFuture<byte[]>> members(String consumerGroup) {
                    return Optional.empty();
                }

                @Override
                public Optional<CompletableFuture<byte[]>> assignment(byte[] request) {
                    return Optional.empty();
                }
            };

    /**
     * Returns false while the routes are unknown. The name server then sends clients to another
     * one.
     */
    boolean isReady();

    /**
     * Returns the route to serve for a topic, or empty for this cluster's own.
     *
     * @param own returns this cluster's route for any topic, if it has one
     */
    Optional<CompletableFuture<byte[]>> route(String topic, Function<String, Optional<byte[]>> own);

    /**
     * Returns the response to a request for a group's members, or empty if the broker knows them
     * all.
     */
    Optional<CompletableFuture<byte[]>> members(String consumerGroup);

    /**
     * Returns the response to a request for a queue assignment, or empty if the broker assigns the
     * queues.
     */
    Optional<CompletableFuture<byte[]>> assignment(byte[] request);
}
