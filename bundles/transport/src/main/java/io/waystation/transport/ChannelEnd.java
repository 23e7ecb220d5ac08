package io.waystation.transport;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** This node's end of a channel. */
final class ChannelEnd implements NodeChannel {
    private static final Logger LOG = LoggerFactory.getLogger(NodeChannel.class);

    private final String name;
    private int number;
    private final ChannelListener listener;
    private final Consumer<ChannelEnd> closer;
    private final Map<NodeId, Route> routes = new ConcurrentHashMap<>();

    /**
     * @param number tells it from all others that this node has opened
     * @param closer is told to close this
     */
    ChannelEnd(String name, int number, ChannelListener listener, Consumer<ChannelEnd> closer) {
        this.name = name;
        this.number = number;
        this.listener = listener;
        this.closer = closer;
    }

    String name() {
        return name;
    }

    int number() {
        return number;
    }

    /** Makes messages that peers sent before a suspension undeliverable. On the I/O thread. */
    void renumber(int next) {
        number = next;
    }

    @Override
    public boolean send(NodeId to, ByteBuffer message) {
        Check.input(
                message.remaining() <= Frames.MESSAGE_BYTES_MAX,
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

    // --- from here on the I/O thread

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

    /** The listener wants to hear no more. */
    void forget(NodeId peer) {
        routes.remove(peer);
    }

    /** The top of the I/O thread for a listener: nothing it does may harm another channel. */
    private void guard(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("the listener of channel {} failed", name, e);
        }
    }
}
