package io.waystation.internal.transport;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;

/** One end of a channel between nodes. Thread-safe; never blocks. */
@ProviderType
public interface NodeChannel extends AutoCloseable {

    /**
     * Sends a message. Messages to one node stay in order and are lost only with the connection,
     * which {@link ChannelListener#disconnected} reports at both ends. Connections are
     * re-established automatically.
     *
     * @param message copied before this returns; up to 17 MiB, or 16 MiB to a node of the first
     *     release
     * @return false if there is no connection or the channel's send buffer is full
     */
    boolean send(NodeId to, ByteBuffer message);

    /** Returns whether a node is connected and also has this channel open. */
    boolean isConnected(NodeId node);

    /**
     * Closes this end of the channel. It stops receiving messages and waits for running listener
     * calls to return.
     */
    @Override
    void close();
}
