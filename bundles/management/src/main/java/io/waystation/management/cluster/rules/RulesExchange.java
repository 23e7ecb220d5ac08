package io.waystation.management.cluster.rules;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Exchanges {@link RulesReport}s with the other nodes of this site, and passes on those of the
 * other site, which only one node receives. Thread-safe, but {@link #publish} must be called by one
 * thread at a time.
 */
final class RulesExchange implements ChannelListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RulesExchange.class);

    /**
     * The message between nodes, as JSON.
     *
     * @param otherSite null unless the sender has just received it
     */
    record Announcement(RulesReport own, @Nullable SiteRules otherSite) {}

    private final NodeTransport transport;
    private final NodeChannel channel;
    private final Map<NodeId, byte[]> inbox = new ConcurrentHashMap<>();
    private final Map<NodeId, Announcement> sent = new ConcurrentHashMap<>();

    /** The last report of each peer, also while it is down. */
    private final Map<NodeId, RulesReport> peers = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable SiteRules> toForward = new AtomicReference<>();
    private volatile SiteRules otherSite = SiteRules.UNKNOWN;

    RulesExchange(NodeTransport transport) {
        this.transport = transport;
        channel = transport.open("data-settings", this);
    }

    /** Reads the reports that have arrived, and sends this node's to the peers that lack it. */
    void publish(RulesReport own) {
        Announcement next = new Announcement(own, toForward.getAndSet(null));
        peers.keySet().retainAll(transport.nodes());
        for (NodeId peer : others()) {
            try {
                read(peer);
                send(peer, next);
            } catch (IOException e) {
                LOG.warn(
                        "Failed to exchange the data settings with node {}: {}",
                        peer,
                        e.toString());
            }
        }
    }

    private void read(NodeId peer) throws IOException {
        byte[] bytes = inbox.remove(peer);
        if (bytes != null) {
            Announcement received = JsonMappers.LENIENT.readValue(bytes, Announcement.class);
            peers.put(peer, received.own());
            otherSite = Objects.requireNonNullElse(received.otherSite(), otherSite);
        }
    }

    private void send(NodeId peer, Announcement next) throws IOException {
        if (channel.isConnected(peer)
                && !next.equals(sent.put(peer, next))
                && !channel.send(
                        peer, ByteBuffer.wrap(JsonMappers.LENIENT.writeValueAsBytes(next)))) {
            sent.remove(peer);
        }
    }

    /** Returns the reports of this site, with the given one for this node. */
    SiteRules site(RulesReport own) {
        boolean isComplete = peers.keySet().containsAll(others());
        return new SiteRules(
                "", Stream.concat(Stream.of(own), peers.values().stream()).toList(), isComplete);
    }

    /** Returns whether at least one peer, and every connected one, has reported. */
    boolean knowsRunningPeers() {
        return !peers.isEmpty()
                && others().stream().filter(channel::isConnected).allMatch(peers::containsKey);
    }

    boolean isRunning(String node) {
        NodeId id = new NodeId(node);
        return id.equals(transport.self()) || channel.isConnected(id);
    }

    SiteRules otherSite() {
        return otherSite;
    }

    void receiveOtherSite(SiteRules rules) {
        otherSite = rules;
        toForward.set(rules);
    }

    private List<NodeId> others() {
        return transport.nodes().stream().filter(node -> !node.equals(transport.self())).toList();
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        byte[] bytes = new byte[message.remaining()];
        message.get(bytes);
        inbox.put(from, bytes);
    }

    @Override
    public void disconnected(NodeId peer) {
        sent.remove(peer);
    }

    @Override
    public void close() {
        channel.close();
    }
}
