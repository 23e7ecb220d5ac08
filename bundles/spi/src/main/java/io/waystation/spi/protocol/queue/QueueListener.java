package io.waystation.spi.protocol.queue;

import org.osgi.annotation.versioning.ConsumerType;

/** Receives the events of a {@link QueueConnection}. Its methods must not block. */
@ConsumerType
public interface QueueListener {
    /**
     * Called at most once, when the connection cannot continue, for example after 30 seconds
     * without a master, after a takeover, or after missed heartbeats. Close the client's socket
     * without answering its open requests: their outcome is unknown.
     */
    void onLost(String reason);

    /** Reports a temporary destination after {@link QueueConnection#watchTemporaries}. */
    default void onTemporary(QueueAddress address, boolean exists) {}
}
