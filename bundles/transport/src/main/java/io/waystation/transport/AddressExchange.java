package io.waystation.transport;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Propagates the current network addresses of the nodes. Each node sends its own address from the
 * {@code cluster.nodes} setting, and the addresses that its connected peers advertise. Addresses
 * loaded from disk are never sent, so a stale address cannot replace a current one.
 *
 * <p>A message has one {@code id@host:port} per line. The listener methods run on the I/O thread.
 */
final class AddressExchange implements ChannelListener {
    static final String CHANNEL = "addresses";

    private final ClusterNodes nodes;

    /**
     * The {@code id@host:port} of this node and of each connected peer, as reported by that node
     * itself.
     */
    private final Map<NodeId, String> firstHand = new ConcurrentSkipListMap<>();

    private volatile @Nullable NodeChannel channel;

    AddressExchange(ClusterNodes nodes) {
        this.nodes = nodes;
        firstHand.put(nodes.self(), nodes.self() + "@" + nodes.hostAndPort(nodes.self()));
    }

    void start(NodeTransport transport) {
        channel = transport.open(CHANNEL, this);
        nodes.all().forEach(this::send);
    }

    private void send(NodeId peer) {
        NodeChannel open = channel;
        if (open != null) {
            // A failed send is ignored, because a disconnected peer receives the addresses when it
            // connects.
            boolean _ =
                    open.send(
                            peer,
                            StandardCharsets.UTF_8.encode(String.join("\n", firstHand.values())));
        }
    }

    @Override
    public void connected(NodeId peer) {
        send(peer);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        for (String entry : StandardCharsets.UTF_8.decode(message).toString().lines().toList()) {
            NodeId node = ClusterNodes.nodeOf(entry);
            if (node.equals(from)) {
                nodes.relocate(entry);
                if (!entry.equals(firstHand.put(node, entry))) {
                    nodes.all().forEach(this::send);
                }
            } else if (!firstHand.containsKey(node)) {
                nodes.relocate(entry);
            }
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        firstHand.remove(peer);
    }
}
