package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.verify.DigestMessage.Request;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Replaces the {@link ReplicaVerifier} while a damaged store is closed. It reports the damage to
 * the peers and checks whether one of them is a healthy master. {@link #poll} must be called from a
 * single thread.
 */
public final class MasterProbe implements AutoCloseable {
    /** The interval at which {@link #poll} should be called. */
    public static final long INTERVAL_NS = ReplicaVerifier.ROUND_NS;

    private static final Logger LOG = LoggerFactory.getLogger(MasterProbe.class);

    /**
     * The number of consecutive polls in which a healthy master must respond. These polls span more
     * time than a master needs to step down after losing its quorum or lease.
     */
    private static final int ROUNDS_MIN = 4;

    private final NodeTransport transport;
    private final NodeChannel channel;
    private final PeerHealth health = new PeerHealth();
    private final Set<NodeId> masters = ConcurrentHashMap.newKeySet();
    private int rounds;

    /**
     * Opens the channel that the {@link ReplicaVerifier} normally uses to reach the peers. That
     * verifier must be closed.
     */
    public MasterProbe(GroupName group, NodeTransport transport) {
        this.transport = transport;
        channel = transport.open(ReplicaVerifier.channelName(group), new Listener());
    }

    /**
     * Queries the peers, and returns the healthy master if one has responded in several consecutive
     * rounds.
     */
    public Optional<NodeId> poll() {
        Optional<NodeId> master = masters.stream().filter(health::isHealthy).findAny();
        rounds = master.isPresent() ? rounds + 1 : 0;
        masters.clear();
        for (NodeId peer : transport.nodes()) {
            if (!peer.equals(transport.self()) && channel.isConnected(peer)) {
                channel.send(peer, new Request(0, State.DAMAGED, 0, 0).encode());
            }
        }
        return master.filter(_ -> rounds >= ROUNDS_MIN);
    }

    @Override
    public void close() {
        channel.close();
    }

    private final class Listener implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            byte[] bytes = new byte[message.remaining()];
            message.duplicate().get(bytes);
            try {
                switch (DigestMessage.decode(bytes)) {
                    case Request request -> health.reported(from, request.state());
                    case Response response when response.isFromMaster() -> masters.add(from);
                    case Response ofSlave -> {}
                }
            } catch (WaystationException e) {
                LOG.warn("Ignoring a message from node {}: {}", from, e.getMessage());
            }
        }

        @Override
        public void disconnected(NodeId peer) {
            health.forget(peer);
        }
    }
}
