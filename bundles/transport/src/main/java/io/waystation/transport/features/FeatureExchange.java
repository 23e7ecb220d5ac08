package io.waystation.transport.features;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The channel to the other nodes, and the thread that acts on their announcements. Thread-safe. */
final class FeatureExchange implements ChannelListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureExchange.class);

    private static final long ANNOUNCE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int TASKS_MAX = 1_000;

    /** How long two nodes may have different unconfirmed cluster ids before an alarm is raised. */
    private static final long RECONCILE_NS = TimeUnit.MINUTES.toNanos(1);

    private final NodeFeatures features;
    private final NodeEnvironment environment;
    private final ReplicaAlarms alarms;
    private final Map<NodeId, Announcement> announcements = new ConcurrentHashMap<>();

    private final SerialExecutor executor;

    /** The peers for which a problem has been logged on the current connection. */
    private final Set<NodeId> reported = ConcurrentHashMap.newKeySet();

    /** The monotonic time at which each peer was first seen with a different cluster id. */
    private final Map<NodeId, Long> conflictsSinceNs = new ConcurrentHashMap<>();

    private final NodeTransport transport;
    private final NodeChannel channel;

    FeatureExchange(
            NodeFeatures features,
            NodeTransport transport,
            NodeEnvironment environment,
            ReplicaAlarms alarms) {
        this.features = features;
        this.environment = environment;
        this.alarms = alarms;
        executor = environment.backgroundExecutor(NodeFeatures.CHANNEL, TASKS_MAX);
        this.transport = transport;
        channel = transport.open(NodeFeatures.CHANNEL, this);
        executor.execute(this::tick);
    }

    private void tick() {
        executor.schedule(ANNOUNCE_INTERVAL_NS, this::tick);
        features.reconcile();
        features.announce();
    }

    @Override
    public void connected(NodeId peer) {
        executor.execute(features::announce);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        try {
            Announcement announcement = Announcement.decode(message);
            if (isRefused(from, announcement.state())) {
                features.peers().disconnect(from);
                return;
            }
            if (features.peers().admit(from, announcement.state().level())
                    && !announcement.equals(announcements.put(from, announcement))) {
                executor.execute(features::reconcile);
            }
        } catch (WaystationException e) {
            if (reported.add(from)) {
                LOG.warn("Ignoring a feature announcement from node {}: {}", from, e.getMessage());
            }
        }
    }

    /**
     * Returns whether a peer must be disconnected because of its cluster id. Either id may have
     * been confirmed since the handshake.
     */
    private boolean isRefused(NodeId peer, FeatureState other) {
        FeatureState own = features.state();
        if (!own.conflictsWith(other)) {
            conflictsSinceNs.remove(peer);
            return false;
        }
        long nowNs = environment.clock().monotonicNs();
        long sinceNs = conflictsSinceNs.computeIfAbsent(peer, _ -> nowNs);
        boolean isRefused = own.isConfirmed() && other.isConfirmed();
        if (isRefused || nowNs - sinceNs > RECONCILE_NS) {
            new ForeignCluster(transport.self(), own.id().value(), peer, other.id().value())
                    .raise(alarms, isRefused);
        } else if (reported.add(peer)) {
            LOG.warn(
                    "Node {} has cluster id {}, but this node has {}. Both will take the id of"
                            + " their controller",
                    peer,
                    other.id(),
                    own.id());
        }
        return isRefused;
    }

    @Override
    public void disconnected(NodeId peer) {
        conflictsSinceNs.remove(peer);
        announcements.remove(peer);
        reported.remove(peer);
    }

    NodeTransport transport() {
        return transport;
    }

    /** Returns what the connected nodes have announced. */
    Map<NodeId, Announcement> announcements() {
        return Map.copyOf(announcements);
    }

    /** A failed send is ignored, because the announcement is repeated periodically. */
    void send(Announcement own) {
        own.nodes().forEach(node -> channel.send(node, own.encode()));
    }

    @Override
    public void close() {
        channel.close();
        executor.close();
    }
}
