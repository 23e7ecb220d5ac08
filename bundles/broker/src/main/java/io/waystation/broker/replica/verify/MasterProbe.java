package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.verify.DigestMessage.Request;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Takes the place of the {@link ReplicaVerifier} while a damaged store is closed: reports the
 * damage to the peers, and finds out whether one of them is a healthy master. {@link #poll} is for
 * one thread.
 */
public final class MasterProbe implements AutoCloseable {
    /** How often to {@link #poll}. */
    public static final long INTERVAL_NS = ReplicaVerifier.ROUND_NS;

    private static final Logger LOG = LoggerFactory.getLogger(MasterProbe.class);

    /** Longer than a master that has lost its quorum or lease keeps its role. */
    private static final int ROUNDS_MIN = 4;

    private final NodeTransport transport;
    private final NodeChannel channel;
    private final PeerHealth health = new PeerHealth();
    private final Set<NodeId> masters = ConcurrentHashMap.newKeySet();
    private int rounds;

    /** Opens the verifier's channel, which must not be open. */
    public MasterProbe(GroupName group, NodeTransport transport) {
        this.transport = transport;
        channel = transport.open(ReplicaVerifier.channelName(group), new Listener());
    }

    /** Asks the peers again, and returns whether there has been a healthy master for a while. */
    public boolean poll() {
        rounds = masters.stream().anyMatch(health::isHealthy) ? rounds + 1 : 0;
        masters.clear();
        for (NodeId peer : transport.nodes()) {
            if (!peer.equals(transport.self()) && channel.isConnected(peer)) {
                channel.send(peer, new Request(0, State.DAMAGED, 0, 0).encode());
            }
        }
        return rounds >= ROUNDS_MIN;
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
