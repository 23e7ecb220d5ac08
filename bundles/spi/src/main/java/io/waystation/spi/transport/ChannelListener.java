package io.waystation.spi.transport;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.ByteBuffer;

/** Receives a channel's events. Called on I/O threads, serially per peer; must not block. */
@ConsumerType
public interface ChannelListener {

    /**
     * Receives a message from another node.
     *
     * @param message valid only until this returns
     */
    void received(NodeId from, ByteBuffer message);

    /**
     * Reports a connected node on which this channel is open. Also called for existing connections
     * when the channel opens.
     */
    default void connected(NodeId peer) {
        // The default does nothing. Only a listener that sends the first message on a connection
        // needs this event.
    }

    /**
     * Reports a lost connection or a closed remote end. Messages in flight are lost in both
     * directions; none arrives after this call.
     */
    void disconnected(NodeId peer);
}
