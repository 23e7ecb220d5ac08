package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.lifecycle.StrategyBinding;
import io.waystation.broker.group.retention.TrimHold;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.CatchUpHold;
import io.waystation.broker.replica.LocalStore;
import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.broker.replica.Rebuilds;
import io.waystation.broker.replica.ReplicaDirectory;
import io.waystation.broker.replica.ReplicaDisks;
import io.waystation.broker.replica.StoreCopies;
import io.waystation.broker.replica.verify.ReplicaVerifier;
import io.waystation.broker.replica.verify.VerifiedReplica;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.replication.Quarantine;
import io.waystation.spi.replication.ReplicaPorts;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.EnumSet;

/**
 * The resources that one replica of a replicated group uses: a channel to the other replicas, a
 * controller session, and the replica id and quarantine in its data directory. Thread-safe.
 */
final class ReplicaResources implements AutoCloseable {
    private final BrokerOptions options;
    private final MastershipProvider controllers;
    private final ReplicaDirectory directory;
    private final QuarantineDirectory quarantine;
    private final NodeChannel channel;
    private final MessageLog log;
    private final StoreCopies copies;
    private final Rebuilds rebuilds;
    private final ReplicaVerifier verifier;
    private final ReplicaDisks disks;
    private final ReplicaView replica;
    private final SiteGate site;
    private final GroupSettings settings;
    private Mastership mastership = NoController.INSTANCE;
    private @Nullable Term termBeforeSeeding;

    /** The term in which this replica last served as master; null once it has a successor. */
    private @Nullable Term servedTerm;

    /**
     * Opens the channel to the other replicas and starts this replica's services.
     *
     * @param engine receives the messages from the other replicas
     * @param store the replica's store, which must stay open until this object is closed
     */
    ReplicaResources(
            BrokerOptions options, NodeServices node, GroupEngine engine, GroupStore store) {
        this.log = store.log();
        this.replica = engine.replica();
        this.site = engine.site();
        this.settings = engine.settings();
        this.options = options;
        this.controllers = node.controllers();
        this.directory =
                new ReplicaDirectory(options.directory(), options.replicas().forcesToDevice());
        this.quarantine =
                new QuarantineDirectory(
                                options.directory().resolve(QuarantineDirectory.NAME),
                                options.replicas().quarantineBytesMax())
                        .reportingTo(engine.alarms());
        this.channel =
                node.transport()
                        .open("group/" + options.group(), new EngineListener(engine.replication()));
        this.copies =
                new StoreCopies(
                        new LocalStore(options.group(), options.directory(), node.stores(), store),
                        node.transport(),
                        node.environment(),
                        engine.alarms());
        this.rebuilds = new Rebuilds(engine.control(), engine.setup(), copies);
        CatchUpHold catchUp =
                new CatchUpHold(() -> replica.status().inSync(), node.environment().clock());
        engine.trimHolds()
                .put("a replica that is catching up", catchUp, EnumSet.of(TrimHold.Step.RECLAIM));
        this.verifier =
                new ReplicaVerifier(
                        new VerifiedReplica(
                                engine.setup(),
                                engine.replica(),
                                engine.control(),
                                engine.alarms(),
                                catchUp::running),
                        store,
                        node.transport(),
                        node.environment(),
                        new ReplicaVerifier.Repairs(
                                quarantine, rebuilds, options.replicas().options()));
        this.disks =
                new ReplicaDisks(
                        engine.setup(),
                        engine.replica(),
                        engine.retention(),
                        node.transport(),
                        options.replicas().options());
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

    /** Returns whether the given id is the replica id stored with this replica's data. */
    boolean isReplica(String id) {
        return directory.identity().replicaId().equals(id);
    }

    /**
     * Creates the services through which the replica communicates with the cluster under the given
     * replication strategy. Ends the replica's previous controller session and opens a new one.
     */
    synchronized ReplicaPorts ports(String strategy) {
        mastership.leave();
        mastership =
                controllers.open(
                        options.group(),
                        directory.identity(),
                        () -> LogEnd.of(log.bounds()),
                        options.ownOptions(strategy, settings.rules().retention()));
        mastership.watchWrites(() -> replica.status().uncommittedBatches() > 0);
        return new ReplicaPorts(
                options.replicas().options(), channel::send, mastership, quarantine(mastership));
    }

    /**
     * Reports to the controller that this replica accepts messages as master in the given term. At
     * a mirror site, they come from the primary site.
     */
    synchronized void reportServing(Term term) {
        if (endsSeeding(term)) {
            mastership.seeded(term);
        }
        mastership.serves(term);
        servedTerm = term;
    }

    /** Reports the retention limits in force to the controller. */
    synchronized void reportRetention() {
        mastership.updateOwnOptions(settings.rules().retention().asMap());
    }

    /** Attributes the first election after the given term to the seeding of this mirror. */
    synchronized void seededAfter(Term term) {
        termBeforeSeeding = term;
    }

    /** Notes that another replica is the master in the given term. */
    synchronized void follow(Term term) {
        boolean _ = endsSeeding(term);
        if (servedTerm != null
                && term.compareTo(servedTerm) > 0
                && replica.status().master() != null) {
            if (term.equals(servedTerm.next())) {
                mastership.succeeded(term);
            }
            servedTerm = null;
        }
    }

    private boolean endsSeeding(Term term) {
        boolean isFirst = termBeforeSeeding != null && term.compareTo(termBeforeSeeding) > 0;
        if (isFirst) {
            termBeforeSeeding = null;
        }
        return isFirst;
    }

    /**
     * Returns a quarantine that saves truncated log tails and reports their message count to the
     * controller.
     */
    private Quarantine quarantine(Mastership controller) {
        return new Quarantine() {
            @Override
            public void keep(Term term, Iterable<LogFrame> tail) {
                keep(term, tail, false);
            }

            @Override
            public void keepUnacknowledged(Term term, Iterable<LogFrame> tail) {
                // Mark the truncated log tail as unacknowledged only if this is the group's primary
                // site. On a disaster-recovery mirror, the records were acknowledged by the primary
                // site, which may since have been lost.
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
     * Requests that another replica becomes master.
     *
     * @return whether a handover was started
     */
    synchronized boolean handOver() {
        return mastership.handOver();
    }

    /**
     * Records a clean shutdown. Nothing is recorded if the previous run crashed and this replica
     * has not reached the controller since. The controller must learn of that crash, because the
     * replica may have lost the end of its log.
     */
    void stoppedCleanly() {
        if (directory.identity().stoppedCleanly() || replica.hasReachedController()) {
            directory.stoppedCleanly();
        }
    }

    /**
     * Closes the channel to the other replicas for good, so that the master stops waiting for this
     * one.
     */
    void disconnect() {
        channel.close();
    }

    @Override
    public synchronized void close() {
        mastership.leave();
        disks.close();
        verifier.close();
        copies.close();
        channel.close();
    }

    private record EngineListener(StrategyBinding replication) implements ChannelListener {
        @Override
        public void received(NodeId from, ByteBuffer message) {
            replication.receive(
                    from, ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip());
        }

        @Override
        public void disconnected(NodeId peer) {
            replication.disconnected(peer);
        }
    }
}
