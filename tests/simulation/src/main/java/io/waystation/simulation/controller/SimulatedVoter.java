package io.waystation.simulation.controller;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.protocol.Membership;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.Voter;
import io.waystation.controller.protocol.VoterPorts;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.simulation.env.DriftingClock;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One simulated controller voter. It provides the real voter logic with a clock, disk and network,
 * and applies committed commands after a random delay.
 */
final class SimulatedVoter implements VoterPorts, Membership {
    private static final int TICK_NS = 15_000_000;
    private static final int LAG_ONE_IN = 5;
    private static final int DRIFT_PPM_MAX = 10_000;

    private final NodeId id;
    private final SimulatedController controller;
    private final DriftingClock clock;

    // These fields model the voter's disk. They hold the applied controller state and the elections
    // that the voter agreed to. Each agreement is stored as the version of the broker group's
    // record.
    private ControllerState state = ControllerState.EMPTY;
    private int applied;
    private long leaseExtensionNs;
    private final Map<GroupName, Long> agreed = new TreeMap<>();

    /** The number of times that the voter's disk was wiped. */
    private int incarnation;

    private @Nullable Voter running;

    SimulatedVoter(NodeId id, SimulatedController controller) {
        this.id = id;
        this.controller = controller;
        int drift = controller.random().nextInt(2 * DRIFT_PPM_MAX) - DRIFT_PPM_MAX;
        this.clock = new DriftingClock(controller.loop(), drift, controller.random().nextInt());
    }

    NodeId id() {
        return id;
    }

    boolean isUp() {
        return running != null;
    }

    void start() {
        Voter voter = new Voter(member(), controller.options(), this, state, agreed);
        running = voter;
        controller.network().plug(id, voter::disconnected);
        tickLater(voter);
    }

    void crash() {
        running = null;
        controller.network().unplug(id, controller.random().nextBoolean());
    }

    /** Wipes the voter's disk, after which the voter counts as a different Raft member. */
    void wipe() {
        state = ControllerState.EMPTY;
        applied = 0;
        agreed.clear();
        leaseExtensionNs = 0;
        incarnation++;
    }

    RaftMember member() {
        return new RaftMember(id, incarnation);
    }

    void receive(NodeId from, Message.ToVoter message) {
        if (running != null) {
            running.receive(from, message);
        }
    }

    private void tickLater(Voter voter) {
        controller
                .loop()
                .after(
                        1 + controller.random().nextInt(TICK_NS),
                        () -> {
                            if (running == voter) {
                                tick(voter);
                                tickLater(voter);
                            }
                        });
    }

    private void tick(Voter voter) {
        if (controller.members().receivesLog(this) && controller.random().nextInt(LAG_ONE_IN) > 0) {
            while (applied < controller.consensus().size()) {
                ControllerCommand next = controller.consensus().command(applied);
                state = controller.consensus().apply(state, next).state();
                applied++;
            }
            voter.applied(state);
        }
        voter.tick();
    }

    @Override
    public void send(NodeId to, Message message) {
        controller.send(id, to, controller.faults().sent(message));
    }

    @Override
    public void propose(ControllerCommand command) {
        controller.submit(command);
    }

    @Override
    public @Nullable NodeId leader() {
        return controller.isLeader(id) ? id : controller.leader();
    }

    @Override
    public void storeAgreements(Map<GroupName, Long> newlyAgreed) {
        agreed.putAll(newlyAgreed);
    }

    @Override
    public void storeLeaseExtension(long extensionNs) {
        leaseExtensionNs = extensionNs;
    }

    @Override
    public long storedLeaseExtensionNs() {
        return controller.faults().recovered(leaseExtensionNs);
    }

    @Override
    public Set<NodeId> nodes() {
        return controller.nodes();
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public @Nullable RaftMembers members() {
        return controller.isLeader(id) ? controller.members().current() : null;
    }

    @Override
    public Set<NodeId> upToDate() {
        return controller.members().reachableFrom(id);
    }

    @Override
    public void change(RaftMembers members) {
        controller.members().change(id, members);
    }

    @Override
    public void handOver() {
        controller.resign();
    }

    @Override
    public long wallMs() {
        return clock.wallMs();
    }

    @Override
    public long nowNs() {
        return clock.monotonicNs();
    }
}
