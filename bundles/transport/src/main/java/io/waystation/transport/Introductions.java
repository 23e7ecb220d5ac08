package io.waystation.transport;

import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * Nodes tell each other which others they know, with each connection and when they hear of a new
 * one: {@code id@host:port}, a line each. So a node has to know one that is there, and the others
 * need not be told of it.
 */
final class Introductions implements ChannelListener {
    private static final Logger LOG = LoggerFactory.getLogger(Introductions.class);
    private static final String CHANNEL = "nodes";

    private final ClusterNodes nodes;
    private final Consumer<NodeId> whenNew;
    private @Nullable volatile NodeChannel channel;

    /**
     * @param whenNew called for each node that was not known, on the I/O thread
     */
    Introductions(ClusterNodes nodes, Consumer<NodeId> whenNew) {
        this.nodes = nodes;
        this.whenNew = whenNew;
    }

    void begin(NodeTransport transport) {
        channel = transport.open(CHANNEL, this);
        nodes.all().forEach(this::tell);
    }

    private void tell(NodeId peer) {
        NodeChannel open = channel;
        if (open != null) {
            // Where there is no connection, it is told with the next one.
            boolean unused =
                    open.send(
                            peer,
                            StandardCharsets.UTF_8.encode(String.join("\n", nodes.entries())));
        }
    }

    @Override
    public void connected(NodeId peer) {
        tell(peer);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        List<String> told = StandardCharsets.UTF_8.decode(message).toString().lines().toList();
        List<NodeId> news = nodes.learn(told);
        if (!news.isEmpty()) {
            LOG.info("{} announced node {}", from, news);
            news.forEach(whenNew);
            nodes.all().forEach(this::tell);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        // It is known all the same.
    }
}
