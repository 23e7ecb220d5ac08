package io.waystation.simulation;

import io.waystation.broker.group.PopExpired;
import io.waystation.controller.ConfigurationDocument;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.MastershipAdmin;
import io.waystation.controller.Registration;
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
import io.waystation.spi.mastership.ReplicaIdentity;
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

/** A machine with a disk, a replica on it, and a way to the others. */
final class ClusterNode {
    private static final int DRIFT_PPM_MAX = 10_000;
    private static final long JUST_NS = 5_000_000_000L;

    private final NodeId id;
    private final World world;
    private final SplittableRandom seeds;
    private final Path folder;
    private final SimulatedStores stores;
    private final DriftingClock clock;
    private int wipes;
    private long wipedNs = Long.MIN_VALUE / 2;
    private boolean hasDiskCopy;
    private boolean isRolledBack;
    private int boots;
    private boolean stoppedCleanly = true;
    private @Nullable Running running;

    /** What all nodes share. */
    record World(
            EventLoop loop,
            List<NodeId> members,
            SimulatedNetwork network,
            SimulatedController controller,
            GroupOptions options,
            ReplicationStrategy strategy,
            Supplier<LeaseRule> leases,
            Truth truth,
            Wire wire,
            BiConsumer<ClusterNode, Life> rebuilding) {}

    /** Takes a message to the node where it arrives. */
    @FunctionalInterface
    interface Wire {
        void deliver(NodeId from, NodeId to, ByteBuffer message);
    }

    /** From start to crash or stop. */
    private static final class Running {
        final SimulatedEnvironment environment;
        final SimulatedGroupStore store;
        final Life life;
        final SimulatedMastership mastership;

        Running(
                SimulatedEnvironment environment,
                SimulatedGroupStore store,
                Life life,
                SimulatedMastership mastership) {
            this.environment = environment;
            this.store = store;
            this.life = life;
            this.mastership = mastership;
        }
    }

    ClusterNode(NodeId id, World world, SplittableRandom seeds) {
        this.id = id;
        this.world = world;
        this.seeds = seeds;
        this.folder = Path.of(id.value());
        this.stores =
                new SimulatedStores(
                        new SeededDiskBehaviour(world.loop(), seeds.split()),
                        world.truth()::checkApplied);
        this.clock =
                new DriftingClock(
                        world.loop(),
                        seeds.nextInt(2 * DRIFT_PPM_MAX) - DRIFT_PPM_MAX,
                        seeds.nextInt());
    }

    NodeId id() {
        return id;
    }

    boolean isUp() {
        return running != null;
    }

    Life life() {
        return now().life;
    }

    ConfigurationDocument configuration() {
        return now().mastership.configuration();
    }

    MastershipAdmin admin() {
        return now().mastership.admin();
    }

    /** What its replica was last told of the document; nothing before the first decision. */
    Map<String, String> toldOptions() {
        GroupDecision told = running == null ? null : running.mastership.latest();
        return told == null ? Map.of() : told.options();
    }

    /** Copies without which nothing that it acknowledges now may be acknowledged. */
    int copiesMin() {
        GroupOptions options = world.options().with(toldOptions());
        return options.belowMinimum() == BelowMinimum.REFUSE ? options.minInSync() : 1;
    }

    SimulatedGroupStore store() {
        return now().store;
    }

    boolean isMaster() {
        return running != null && running.life.engine().isMaster();
    }

    void start(ClusterCheck check) {
        SimulatedEnvironment environment =
                new SimulatedEnvironment(world.loop(), clock, seeds.split());
        SimulatedGroupStore store = stores.open(Life.GROUP, folder);
        SimulatedMastership mastership =
                new SimulatedMastership(
                        id, environment, clock, world.controller(), world.leases().get());
        Life life = new Life(id, world.members(), environment, store, new Told());
        running = new Running(environment, store, life, mastership);
        world.network().plug(id, peer -> now().life.engine().disconnected(peer));
        attach(check);
    }

    private final class Told implements Life.Told {
        @Override
        public void master() {
            // Asked for when somebody wants to know.
        }

        @Override
        public void expired(Life life, PopExpired expired) {
            // Nobody uses POP here.
        }

        @Override
        public void rebuild(Life life) {
            world.rebuilding().accept(ClusterNode.this, life);
        }
    }

    void attach(ClusterCheck check) {
        Running now = now();
        Mastership mastership =
                now.mastership.open(
                        Life.GROUP,
                        identity(),
                        () -> LogEnd.of(now.store.log().bounds()),
                        ownOptions());
        ReplicaPorts ports =
                new ReplicaPorts(
                        world.options(),
                        this::send,
                        mastership,
                        (term, tail) -> tail.forEach(check::quarantined));
        now.life.attach(new WatchedReplica(world.strategy(), this, check), ports);
    }

    private Map<String, String> ownOptions() {
        Map<String, String> own = new TreeMap<>(world.options().asMap());
        own.put(GroupOptions.STRATEGY, world.strategy().name());
        return own;
    }

    private boolean send(NodeId to, ByteBuffer message) {
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip();
        return world.network().send(id, to, () -> world.wire().deliver(id, to, copy));
    }

    void receive(NodeId from, ByteBuffer message) {
        now().life.engine().receive(from, message);
    }

    /** The process ends at once. */
    void crash(boolean isSilent) {
        Running now = now();
        now.life.crash();
        leave(isSilent);
        stoppedCleanly = false;
        boots++;
        stores.crash(folder, seeds);
    }

    /** After {@link Life#stop}. */
    void close() {
        now().life.close();
        now().life.crash();
        leave(false);
        stoppedCleanly = true;
    }

    private void leave(boolean isSilent) {
        isRolledBack = isRolledBack();
        running = null;
        world.network().unplug(id, isSilent);
    }

    /** The disk is replaced; the node must be down. */
    void wipe() {
        stores.wipe(folder);
        wipes++;
        wipedNs = world.loop().nowNs();
        hasDiskCopy = false;
    }

    boolean hasDiskCopy() {
        return hasDiskCopy;
    }

    void copyDisk() {
        stores.copy(folder, folder.resolve("copy"));
        hasDiskCopy = true;
    }

    /** The copy takes the place of the disk, under the same identity; the node must be down. */
    void rollBackDisk() {
        stores.copy(folder.resolve("copy"), folder);
        wipedNs = world.loop().nowNs();
        hasDiskCopy = false;
        isRolledBack = true;
    }

    private boolean isRolledBack() {
        isRolledBack &= running == null || !running.mastership.isVerified();
        return isRolledBack;
    }

    /** The process does nothing for a while, or the whole machine with its monotonic clock. */
    void freeze(long ns, boolean isSuspended) {
        now().environment.freezeUntil(world.loop().nowNs() + ns);
        if (isSuspended) {
            world.loop().after(ns, () -> clock.suspended(ns));
        }
    }

    void jump(long ms) {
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

    // --- for the checkers

    boolean holdsLease() {
        return running != null && running.mastership.holdsLease();
    }

    boolean isDurable(long index) {
        return durableTerm(index) != null;
    }

    /** Whether its disk was replaced so lately that others may not know yet. */
    boolean isJustWiped() {
        return world.loop().nowNs() - wipedNs < JUST_NS;
    }

    @Nullable Term durableTerm(long index) {
        return stores.durableTerm(folder, index);
    }

    /** Whether its disk is the one that the controller knows of. */
    boolean hasDiskOf(GroupRecord group) {
        Registration registration = group.registrations().get(id);
        return !isRolledBack()
                && registration != null
                && registration.report().identity().isSameData(identity());
    }

    /** Whether the log has nothing but what is committed, and all of that is applied. */
    boolean isAtRest() {
        long last = world.truth().log().lastIndex();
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

    private Running now() {
        if (running == null) {
            throw new IllegalStateException(id + " is down");
        }
        return running;
    }
}
