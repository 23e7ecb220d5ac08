package io.waystation.broker.replica;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exchanges disk usage reports between a group's replicas, so that the master also frees space and
 * refuses sends for the slaves that its commits need. A report consists of the version (int8), the
 * total bytes (int64) and the usable bytes (int64). Thread-safe.
 */
public final class ReplicaDisks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDisks.class);
    private static final byte VERSION = 1;
    private static final int LENGTH = 1 + 2 * Long.BYTES;

    /** An idle replica reports only every few seconds. */
    private static final long CHANGE_BYTES_MIN = 1 << 20;

    private static final int QUIET_TICKS_MAX = 10;

    private final Map<NodeId, DiskUsage> reports = new ConcurrentHashMap<>();
    private final GroupSetup setup;
    private final ReplicaView replica;
    private final RetentionControl retentionControl;
    private final NodeTransport transport;
    private final NodeChannel channel;
    private final GroupOptions defaults;
    private DiskUsage sent = DiskUsage.UNLIMITED;
    private int quietTicks;

    public ReplicaDisks(
            GroupSetup setup,
            ReplicaView replica,
            RetentionControl retentionControl,
            NodeTransport transport,
            GroupOptions defaults) {
        this.defaults = defaults;
        this.setup = setup;
        this.replica = replica;
        this.retentionControl = retentionControl;
        this.transport = transport;
        channel = transport.open("disk/" + setup.group(), new Listener());
    }

    /**
     * Sends this replica's disk usage to the other replicas. On the master, it also passes on the
     * disks of the required slaves. Call it once a second, from one thread.
     */
    public void exchange() {
        DiskUsage own = setup.disk().get();
        if (Math.abs(own.usable() - sent.usable()) >= CHANGE_BYTES_MIN
                || ++quietTicks >= QUIET_TICKS_MAX) {
            send(own);
        }
        GroupStatus status = replica.status();
        if (status.role() == GroupStatus.Role.MASTER) {
            Map<NodeId, DiskUsage> slaves = new HashMap<>();
            status.inSync()
                    .forEach(node ->
                            slaves.put(node, reports.getOrDefault(node, DiskUsage.UNLIMITED)));
            slaves.remove(transport.self());
            retentionControl.reportRequiredDisks(required().among(slaves));
        }
    }

    private RequiredReplicas required() {
        Map<String, String> options = replica.options();
        return new RequiredReplicas(
                transport.self(),
                replica.majority().orElseGet(() -> defaults.with(options).minInSync()),
                ZonePolicy.of(options));
    }

    private void send(DiskUsage own) {
        sent = own;
        quietTicks = 0;
        ByteBuffer report =
                ByteBuffer.allocate(LENGTH)
                        .put(VERSION)
                        .putLong(own.total())
                        .putLong(own.usable())
                        .flip();
        for (NodeId peer : transport.nodes()) {
            if (!peer.equals(transport.self()) && channel.isConnected(peer)) {
                channel.send(peer, report.duplicate());
            }
        }
    }

    @Override
    public void close() {
        channel.close();
    }

    private final class Listener implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            ByteBuffer in = message.duplicate();
            if (in.remaining() == LENGTH && in.get() == VERSION) {
                reports.put(from, new DiskUsage(in.getLong(), in.getLong()));
            } else {
                LOG.warn("Ignoring a disk report of an unknown format from node {}", from);
            }
        }

        @Override
        public void disconnected(NodeId peer) {
            reports.remove(peer);
        }
    }
}
