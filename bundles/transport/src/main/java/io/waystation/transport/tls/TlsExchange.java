package io.waystation.transport.tls;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Exchanges TLS information with the peers. It sends this node's TLS status and its copy of the
 * cluster-wide TLS state whenever they change or a peer connects, and keeps the last message of
 * each peer. Listener methods run on the I/O thread; the others run under the lock of {@link
 * TlsService}.
 */
final class TlsExchange implements ChannelListener {
    private static final Logger LOG = LoggerFactory.getLogger(TlsExchange.class);

    private record Message(NodeReport report, @Nullable SharedState state) {}

    private final Runnable wake;
    private final Map<NodeId, String> inbox = new ConcurrentHashMap<>();

    /** The last encoded message that was sent to each connected peer. */
    private final Map<NodeId, AtomicReference<String>> sent = new ConcurrentHashMap<>();

    private final Map<NodeId, Message> latest = new HashMap<>();
    private volatile @Nullable NodeChannel channel;
    private volatile Supplier<Set<NodeId>> members = Set::of;

    TlsExchange(Runnable wake) {
        this.wake = wake;
    }

    void open(NodeTransport transport) {
        members = transport::nodes;
        channel = transport.open(TlsService.CHANNEL, this);
    }

    @Override
    public void connected(NodeId peer) {
        sent.put(peer, new AtomicReference<>(""));
        wake.run();
    }

    @Override
    public void disconnected(NodeId peer) {
        sent.remove(peer);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        if (inbox.put(from, StandardCharsets.UTF_8.decode(message).toString()) == null) {
            wake.run();
        }
    }

    /** Returns whether the peer is connected. Thread-safe. */
    boolean isConnected(NodeId peer) {
        return sent.containsKey(peer);
    }

    /**
     * Decodes the received messages, and merges each peer's copy of the cluster-wide TLS state into
     * the given one.
     */
    @Nullable SharedState mergeInto(@Nullable SharedState own) {
        inbox.keySet().forEach(peer -> decode(peer, Objects.requireNonNull(inbox.remove(peer))));
        latest.keySet().removeIf(peer -> !isConnected(peer) && !members.get().contains(peer));
        SharedState merged = own;
        for (Message message : latest.values()) {
            SharedState other = message.state();
            if (other != null) {
                merged = Objects.requireNonNullElse(merged, other).merge(other);
            }
        }
        return merged;
    }

    private void decode(NodeId peer, String text) {
        try {
            TextFields fields = TextFields.decode(text);
            String state = fields.text("state");
            latest.put(
                    peer,
                    new Message(
                            NodeReport.decode(fields),
                            state.isEmpty() ? null : SharedState.decode(state)));
        } catch (RuntimeException e) {
            LOG.warn("Ignoring an unreadable TLS report from {}: {}", peer, e.getMessage());
        }
    }

    /**
     * Returns the latest TLS status report of each peer in a new, modifiable map, sorted by node
     * id.
     */
    Map<NodeId, NodeReport> reports() {
        Map<NodeId, NodeReport> reports = new TreeMap<>(Comparator.comparing(NodeId::value));
        latest.forEach((peer, message) -> reports.put(peer, message.report()));
        return reports;
    }

    void announce(NodeReport report, @Nullable SharedState state) {
        NodeChannel open = channel;
        if (open == null || sent.isEmpty()) {
            return;
        }
        String text = report.encode().put("state", state == null ? "" : state.encode()).encode();
        sent.forEach((peer, last) -> {
            if (!text.equals(last.get()) && open.send(peer, StandardCharsets.UTF_8.encode(text))) {
                last.set(text);
            }
        });
    }

    void close() {
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
    }
}
