package io.waystation.transport;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** This node's endpoint of a named channel. */
final class ChannelEndpoint implements NodeChannel {
    private static final Logger LOG = LoggerFactory.getLogger(NodeChannel.class);

    private final String name;
    private final boolean isConfidential;
    private int number;
    private final ChannelListener listener;
    private final Consumer<ChannelEndpoint> closer;
    private final Map<NodeId, Route> routes = new ConcurrentHashMap<>();

    /**
     * Creates an endpoint.
     *
     * @param number an id that is unique among all endpoints that this node has opened
     * @param closer called to close this endpoint
     */
    ChannelEndpoint(
            String name,
            boolean isConfidential,
            int number,
            ChannelListener listener,
            Consumer<ChannelEndpoint> closer) {
        this.name = name;
        this.isConfidential = isConfidential;
        this.number = number;
        this.listener = listener;
        this.closer = closer;
    }

    String name() {
        return name;
    }

    boolean isConfidential() {
        return isConfidential;
    }

    int number() {
        return number;
    }

    /**
     * Assigns a new id to this endpoint when its channel resumes after a suspension. Messages that
     * were sent to the old id are then not delivered. Must be called on the I/O thread.
     */
    void renumber(int next) {
        number = next;
    }

    @Override
    public boolean send(NodeId to, ByteBuffer message) {
        int overhead = isConfidential ? MessageCipher.OVERHEAD_BYTES : 0;
        Check.input(
                message.remaining() + overhead <= Frames.MESSAGE_BYTES_MAX,
                "a message of %s bytes on channel %s",
                message.remaining(),
                name);
        Route route = routes.get(to);
        return route != null && route.send(message);
    }

    @Override
    public boolean isConnected(NodeId node) {
        return routes.containsKey(node);
    }

    @Override
    public void close() {
        closer.accept(this);
    }

    // The methods below run on the I/O thread.

    void connected(NodeId peer, Route route) {
        routes.put(peer, route);
        guard(() -> listener.connected(peer));
    }

    void received(NodeId from, ByteBuffer message) {
        guard(() -> listener.received(from, message));
    }

    void disconnected(NodeId peer) {
        routes.remove(peer);
        guard(() -> listener.disconnected(peer));
    }

    /** Removes the route to a peer without notifying the listener. */
    void removeRoute(NodeId peer) {
        routes.remove(peer);
    }

    /**
     * Runs a listener callback and logs any exception, so that one listener cannot disrupt other
     * channels.
     */
    private void guard(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("the listener of channel {} failed", name, e);
        }
    }
}
