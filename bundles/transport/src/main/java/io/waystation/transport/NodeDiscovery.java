package io.waystation.transport;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * Discovers nodes by gossip. Each node sends its node list, one {@code id@host:port} per line, on
 * every new connection and whenever it discovers a node. A joining node therefore needs the address
 * of only one member, and the members need no configuration change.
 */
final class NodeDiscovery implements ChannelListener {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDiscovery.class);
    static final String CHANNEL = "nodes";

    private final ClusterNodes nodes;
    private final Consumer<NodeId> onDiscovered;
    private @Nullable volatile NodeChannel channel;

    /**
     * Creates the discovery listener.
     *
     * @param onDiscovered called on the I/O thread for each newly discovered node
     */
    NodeDiscovery(ClusterNodes nodes, Consumer<NodeId> onDiscovered) {
        this.nodes = nodes;
        this.onDiscovered = onDiscovered;
    }

    void start(NodeTransport transport) {
        channel = transport.open(CHANNEL, this);
        nodes.all().forEach(this::announceTo);
    }

    private void announceTo(NodeId peer) {
        NodeChannel open = channel;
        if (open != null) {
            // A failed send is ignored, because a disconnected peer receives the list when it
            // connects.
            boolean _ =
                    open.send(
                            peer,
                            StandardCharsets.UTF_8.encode(String.join("\n", nodes.entries())));
        }
    }

    @Override
    public void connected(NodeId peer) {
        announceTo(peer);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        List<String> entries = StandardCharsets.UTF_8.decode(message).toString().lines().toList();
        List<NodeId> discovered = nodes.addDiscovered(entries);
        if (!discovered.isEmpty()) {
            LOG.info("{} announced node {}", from, discovered);
            discovered.forEach(onDiscovered);
            nodes.all().forEach(this::announceTo);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        // There is nothing to do, because a disconnected peer stays in the node list.
    }
}
