package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.ReplicaControl;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.QuarantineFolder;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.broker.replica.Rebuilds;
import io.waystation.broker.replica.ReplicaDisks;
import io.waystation.broker.replica.ReplicaFolder;
import io.waystation.broker.replica.StoreCopies;
import io.waystation.broker.replica.verify.ReplicaVerifier;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.MastershipProvider;
import io.waystation.spi.replication.Quarantine;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;

import java.nio.ByteBuffer;

/**
 * What a replica is given by its node: a channel to the others, ways to the controller, an identity
 * and a quarantine in the folder of its data. Thread-safe.
 */
final class ReplicaHome implements AutoCloseable {
    private final BrokerOptions options;
    private final MastershipProvider controllers;
    private final ReplicaFolder folder;
    private final QuarantineFolder quarantine;
    private final NodeChannel channel;
    private final MessageLog log;
    private final StoreCopies copies;
    private final Rebuilds rebuilds;
    private final ReplicaVerifier verifier;
    private final ReplicaDisks disks;
    private final ReplicaControl control;
    private final SiteGate site;
    private Mastership mastership = Mastership.NONE;

    /**
     * @param engine takes what the other replicas send
     * @param store open as long as this is
     */
    ReplicaHome(BrokerOptions options, NodeServices node, GroupEngine engine, GroupStore store) {
        this.log = store.log();
        this.control = engine.control();
        this.site = engine.site();
        this.options = options;
        this.controllers = node.controllers();
        this.folder = new ReplicaFolder(options.folder(), options.replicas().forcesToDevice());
        this.quarantine =
                new QuarantineFolder(
                                options.folder().resolve(QuarantineFolder.NAME),
                                options.replicas().quarantineBytesMax())
                        .reportingTo(engine.alarms());
        this.channel = node.transport().open("group/" + options.group(), new ToEngine(engine));
        this.copies =
                new StoreCopies(
                        options.group(),
                        options.folder(),
                        store,
                        node.transport(),
                        node.environment(),
                        engine.alarms());
        this.rebuilds = new Rebuilds(engine, copies);
        this.verifier =
                new ReplicaVerifier(
                        engine,
                        store,
                        node.transport(),
                        node.environment(),
                        new ReplicaVerifier.Repairs(
                                quarantine, rebuilds, options.replicas().options()));
        this.disks = new ReplicaDisks(engine, node.transport());
    }

    ReplicaDisks disks() {
        return disks;
    }

    Rebuilds rebuilds() {
        return rebuilds;
    }

    ReplicaVerifier verifier() {
        return verifier;
    }

    /** Whether the replica's data is that of an id. */
    boolean isReplica(String id) {
        return folder.identity().replicaId().equals(id);
    }

    /** For the next life of the replica, by a strategy; that before it is over. */
    synchronized ReplicaPorts ports(String strategy) {
        mastership.leave();
        mastership =
                controllers.open(
                        options.group(),
                        folder.identity(),
                        () -> LogEnd.of(log.bounds()),
                        options.ownOptions(strategy));
        return new ReplicaPorts(
                options.replicas().options(), channel::send, mastership, quarantine(mastership));
    }

    /** This replica takes messages as master. */
    synchronized void serves(Term term) {
        mastership.serves(term);
    }

    /** Keeps what is cut off the log, and tells how much it is. */
    private Quarantine quarantine(Mastership controller) {
        return new Quarantine() {
            @Override
            public void keep(Term term, Iterable<LogFrame> tail) {
                keep(term, tail, false);
            }

            @Override
            public void keepUnacknowledged(Term term, Iterable<LogFrame> tail) {
                // A mirror's records were acknowledged by the primary site, which may be lost.
                keep(term, tail, site.fence().isOwner());
            }

            private void keep(Term term, Iterable<LogFrame> tail, boolean isUnacknowledged) {
                quarantine.keepWithContext(term, tail, log, isUnacknowledged);
                long messages = QuarantinedTail.messages(tail);
                if (messages > 0) {
                    controller.cutOff(term, messages);
                }
            }
        };
    }

    /**
     * Has another replica become master.
     *
     * @return whether it is tried
     */
    synchronized boolean handOver() {
        return mastership.handOver();
    }

    /**
     * Records that the store is closed and durable, unless that would hide an earlier crash from
     * the controller: the crash may have cost the end of the log.
     */
    void stoppedCleanly() {
        if (folder.identity().stoppedCleanly() || control.hasReachedController()) {
            folder.stoppedCleanly();
        }
    }

    @Override
    public synchronized void close() {
        mastership.leave();
        disks.close();
        verifier.close();
        copies.close();
        channel.close();
    }

    private record ToEngine(GroupEngine engine) implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            engine.receive(
                    from, ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip());
        }

        @Override
        public void disconnected(NodeId peer) {
            engine.disconnected(peer);
        }
    }
}
