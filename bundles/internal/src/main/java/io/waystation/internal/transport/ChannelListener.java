package io.waystation.internal.transport;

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
     * Reports that a peer is connected and also has this channel open. When the channel opens, this
     * is also called for peers that are already connected.
     */
    default void connected(NodeId peer) {
        // The default does nothing. Only a listener that sends the first message on a connection
        // needs this event.
    }

    /**
     * Reports that the connection to a peer was lost, or that the peer closed its end of the
     * channel. Messages in flight are lost in both directions, and none of them arrives after this
     * call.
     */
    void disconnected(NodeId peer);
}
