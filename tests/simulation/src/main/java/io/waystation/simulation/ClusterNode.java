package io.waystation.simulation;

import io.waystation.broker.group.pop.PopExpired;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.Registration;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.simulation.controller.LeaseRule;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.simulation.controller.SimulatedMastership;
import io.waystation.simulation.env.DriftingClock;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.network.SimulatedNetwork;
import io.waystation.simulation.store.SeededDiskBehaviour;
import io.waystation.simulation.store.SimulatedGroupStore;
import io.waystation.simulation.store.SimulatedStores;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A simulated machine with a disk, one replica and a network connection. */
final class ClusterNode {
    private static final int DRIFT_PPM_MAX = 10_000;
    private static final long RECENT_WIPE_NS = 5_000_000_000L;

    private final NodeId id;
    private final SharedContext context;
    private final SplittableRandom seeds;
    private final Path directory;
    private final SimulatedStores stores;
    private final DriftingClock clock;
    private int wipes;
    private long wipedNs = Long.MIN_VALUE / 2;
    private boolean hasDiskCopy;
    private boolean isRolledBack;
    private int boots;
    private boolean stoppedCleanly = true;
    private @Nullable Running running;

    /** The simulation components that all nodes share. */
    record SharedContext(
            EventLoop loop,
            List<NodeId> members,
            SimulatedNetwork network,
            SimulatedController controller,
            GroupOptions options,
            ReplicationStrategy strategy,
            Supplier<LeaseRule> leases,
            Oracle oracle,
            Wire wire,
            BiConsumer<ClusterNode, Incarnation> rebuilding) {}

    /** Delivers a message to its destination node. */
    @FunctionalInterface
    interface Wire {
        void deliver(NodeId from, NodeId to, ByteBuffer message);
    }

    /** The state of one run of the node's process, from its start to its crash or stop. */
    private static final class Running {
        final SimulatedEnvironment environment;
        final SimulatedGroupStore store;
        final Incarnation incarnation;
        final SimulatedMastership mastership;

        Running(
                SimulatedEnvironment environment,
                SimulatedGroupStore store,
                Incarnation incarnation,
                SimulatedMastership mastership) {
            this.environment = environment;
            this.store = store;
            this.incarnation = incarnation;
            this.mastership = mastership;
        }
    }

    ClusterNode(NodeId id, SharedContext context, SplittableRandom seeds) {
        this.id = id;
        this.context = context;
        this.seeds = seeds;
        this.directory = Path.of(id.value());
        this.stores =
                new SimulatedStores(
                        new SeededDiskBehaviour(context.loop(), seeds.split()),
                        context.oracle()::checkApplied);
        this.clock =
                new DriftingClock(
                        context.loop(),
                        seeds.nextInt(2 * DRIFT_PPM_MAX) - DRIFT_PPM_MAX,
                        seeds.nextInt());
    }

    NodeId id() {
        return id;
    }

    boolean isUp() {
        return running != null;
    }

    Incarnation incarnation() {
        return requireRunning().incarnation;
    }

    ConfigurationDocument configuration() {
        return requireRunning().mastership.configuration();
    }

    MastershipAdmin admin() {
        return requireRunning().mastership.admin();
    }

    /**
     * Returns the broker group options in the latest controller decision that this replica
     * received, or an empty map if it has received none.
     */
    Map<String, String> appliedOptions() {
        GroupDecision decision = running == null ? null : running.mastership.latest();
        return decision == null ? Map.of() : decision.options();
    }

    /**
     * Returns how many replicas must store a message before it is acknowledged, according to this
     * node's current group options.
     */
    int copiesMin() {
        GroupOptions options = context.options().with(appliedOptions());
        return options.belowMinimum() == BelowMinimum.REFUSE ? options.minInSync() : 1;
    }

    SimulatedGroupStore store() {
        return requireRunning().store;
    }

    boolean isMaster() {
        return running != null && running.incarnation.engine().replica().isMaster();
    }

    void start(ClusterCheck check) {
        SimulatedEnvironment environment =
                new SimulatedEnvironment(context.loop(), clock, seeds.split());
        SimulatedGroupStore store = stores.open(Incarnation.GROUP, directory);
        SimulatedMastership mastership =
                new SimulatedMastership(
                        id, environment, clock, context.controller(), context.leases().get());
        Incarnation incarnation =
                new Incarnation(id, context.members(), environment, store, new NodeListener());
        running = new Running(environment, store, incarnation, mastership);
        context.network()
                .plug(
                        id,
                        peer ->
                                requireRunning()
                                        .incarnation
                                        .engine()
                                        .replication()
                                        .disconnected(peer));
        attach(check);
    }

    private final class NodeListener implements Incarnation.Listener {
        @Override
        public void onMaster() {
            // No action is needed, because the simulation finds the master by polling the nodes.
        }

        @Override
        public void onPopExpired(Incarnation incarnation, PopExpired expired) {
            // There is nothing to redeliver, because the cluster simulation has no POP consumers.
        }

        @Override
        public void onRebuild(Incarnation incarnation) {
            context.rebuilding().accept(ClusterNode.this, incarnation);
        }
    }

    void attach(ClusterCheck check) {
        Running current = requireRunning();
        Mastership mastership =
                current.mastership.open(
                        Incarnation.GROUP,
                        identity(),
                        () -> LogEnd.of(current.store.log().bounds()),
                        ownOptions());
        ReplicaPorts ports =
                new ReplicaPorts(
                        context.options(),
                        this::send,
                        mastership,
                        (term, tail) -> tail.forEach(check::quarantined));
        current.incarnation.attach(new CheckedStrategy(context.strategy(), this, check), ports);
    }

    private Map<String, String> ownOptions() {
        Map<String, String> own = new TreeMap<>(context.options().asMap());
        own.put(GroupOptions.STRATEGY, context.strategy().name());
        return own;
    }

    private boolean send(NodeId to, ByteBuffer message) {
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip();
        return context.network().send(id, to, () -> context.wire().deliver(id, to, copy));
    }

    void receive(NodeId from, ByteBuffer message) {
        requireRunning().incarnation.engine().replication().receive(from, message);
    }

    /** Simulates a crash of the node's process, without a graceful shutdown. */
    void crash(boolean isSilent) {
        Running current = requireRunning();
        current.incarnation.crash();
        leave(isSilent);
        stoppedCleanly = false;
        boots++;
        stores.crash(directory, seeds);
    }

    /** Releases the node's resources after {@link Incarnation#stop} has completed. */
    void close() {
        requireRunning().incarnation.close();
        requireRunning().incarnation.crash();
        leave(false);
        stoppedCleanly = true;
    }

    private void leave(boolean isSilent) {
        isRolledBack = isRolledBack();
        running = null;
        context.network().unplug(id, isSilent);
    }

    /** Replaces the disk with an empty one. The node must be down. */
    void wipe() {
        stores.wipe(directory);
        wipes++;
        wipedNs = context.loop().nowNs();
        hasDiskCopy = false;
    }

    boolean hasDiskCopy() {
        return hasDiskCopy;
    }

    void copyDisk() {
        stores.copy(directory, directory.resolve("copy"));
        hasDiskCopy = true;
    }

    /**
     * Restores the copy of this node's disk that was taken earlier. The disk's identity does not
     * change. The node must be down.
     */
    void rollBackDisk() {
        stores.copy(directory.resolve("copy"), directory);
        wipedNs = context.loop().nowNs();
        hasDiskCopy = false;
        isRolledBack = true;
    }

    private boolean isRolledBack() {
        isRolledBack &= running == null || !running.mastership.isVerified();
        return isRolledBack;
    }

    /**
     * Pauses the process. If {@code isSuspended} is set, the machine's monotonic clock pauses too.
     */
    void freeze(long ns, boolean isSuspended) {
        requireRunning().environment.freezeUntil(context.loop().nowNs() + ns);
        if (isSuspended) {
            context.loop().after(ns, () -> clock.suspended(ns));
        }
    }

    void jumpClock(long ms) {
        clock.jump(ms);
    }

    private ReplicaIdentity identity() {
        return new ReplicaIdentity(
                id + "-data-" + wipes,
                id + "-disk-" + wipes,
                "boot-" + boots,
                stoppedCleanly,
                true);
    }

    boolean holdsLease() {
        return running != null && running.mastership.holdsLease();
    }

    boolean isDurable(long index) {
        return durableTerm(index) != null;
    }

    /** Returns whether the disk was replaced so recently that other nodes may not have noticed. */
    boolean isRecentlyWiped() {
        return context.loop().nowNs() - wipedNs < RECENT_WIPE_NS;
    }

    @Nullable Term durableTerm(long index) {
        return stores.durableTerm(directory, index);
    }

    /** Returns whether the node still has the disk that it registered with the controller. */
    boolean hasDiskOf(GroupRecord group) {
        Registration registration = group.registrations().get(id);
        return !isRolledBack()
                && registration != null
                && registration.report().identity().isSameData(identity());
    }

    /**
     * Returns whether this node's log contains exactly the committed frames, and the node has
     * applied all of them.
     */
    boolean isQuiescent() {
        long last = context.oracle().log().lastIndex();
        return running != null
                && running.store.appliedIndex() == last
                && running.store.log().bounds().lastIndex() == last;
    }

    @Override
    public String toString() {
        return id
                + (running == null
                        ? " is down"
                        : " has applied "
                                + running.store.appliedIndex()
                                + " of "
                                + running.store.log().bounds()
                                + ", knows "
                                + running.mastership.latest());
    }

    private Running requireRunning() {
        if (running == null) {
            throw new IllegalStateException(id + " is down");
        }
        return running;
    }
}
