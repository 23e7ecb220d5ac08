package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.protocol.Message.Newcomer;
import io.waystation.controller.protocol.Message.RollCall;
import io.waystation.controller.protocol.Message.ToVoter;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A node's place among the voters: taken by the member that it has on its disk, by a first one when
 * all nodes that it knows are as new, or by another one when the voter that leads calls for it. A
 * node that has lost its disk cannot tell itself from a new one; but the others can: they know what
 * was decided, and do not say that they are new.
 */
final class VoterSeat implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterSeat.class);
    private static final int TASKS_MAX = 1_000;
    private static final long GREET_AGAIN_NS = 200_000_000;

    /**
     * So often on end a node has to hear that it has no part: a voter may lead on for a second that
     * others have replaced.
     */
    private static final int DISMISSALS_MIN = 4;

    private static final long RECOVERY_NS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long RECOVERY_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** With less free space a reopened voter would only fail again. */
    private static final long RECOVERY_FREE_BYTES = 256 << 10;

    private final ControllerOptions options;
    private final ControllerNode node;
    private final NodeEnvironment environment;
    private final RaftGroups groups;
    private final RaftTimes raftTimes;
    private final SerialExecutor executor;

    /** Whether this node is a cluster by itself, rather than one that has yet to meet its peers. */
    private final boolean isAlone;

    private volatile @Nullable VoterHost voter;

    // By tasks of the executor alone:
    private final Set<NodeId> others;
    private final Set<NodeId> unheard;
    private boolean isNew = true;
    private int dismissals;
    private int memberNumber;
    private long recoveryNs = RECOVERY_NS_MIN;

    /** Blocks for the disk. */
    VoterSeat(
            ControllerOptions options,
            ControllerNode node,
            NodeEnvironment environment,
            RaftGroups groups,
            RaftTimes raftTimes) {
        this.options = options;
        this.node = node;
        this.environment = environment;
        this.groups = groups;
        this.raftTimes = raftTimes;
        this.others = new TreeSet<>(node.nodes());
        others.remove(options.self());
        this.unheard = new TreeSet<>(others);
        isAlone = others.isEmpty() && !environment.features().isRejoining();
        OptionalInt known = VoterHost.number(options, groups);
        if (known.isPresent() || isAlone) {
            take(known.orElseGet(this::newNumber));
        }
        executor = environment.executor("voter-seat", TASKS_MAX);
        executor.execute(this::greet);
        executor.schedule(recoveryNs, this::recover);
    }

    /**
     * Reopens a voter that has failed, typically on a full disk. To the other voters this is a
     * restart of the node: it resumes from what is durable, and waits for its earlier promises to
     * expire.
     */
    private void recover() {
        VoterHost here = voter;
        if (here == null || !here.hasFailed()) {
            recoveryNs = RECOVERY_NS_MIN;
        } else if (options.folder().toFile().getUsableSpace() >= RECOVERY_FREE_BYTES) {
            recoveryNs = Math.min(2 * recoveryNs, RECOVERY_NS_MAX);
            try {
                here.close();
                take(memberNumber);
                LOG.info("Controller voter reopened");
            } catch (RuntimeException e) {
                LOG.warn("Failed to reopen the controller voter; will retry: {}", e.toString());
            }
        }
        executor.schedule(recoveryNs, this::recover);
    }

    private void take(int number) {
        memberNumber = number;
        RaftMember member = new RaftMember(options.self(), number);
        voter =
                new VoterHost(
                        member, founders(member), options, node, environment, groups, raftTimes);
    }

    /** Those that begin together have to know each other's numbers. */
    private List<RaftMember> founders(RaftMember member) {
        if (isAlone) {
            return List.of(member);
        }
        return member.number() > 0
                ? List.of()
                : options.voters().voters().stream().map(node -> new RaftMember(node, 0)).toList();
    }

    private void greet() {
        VoterHost here = voter;
        isNew &= here == null || here.knowsNothing();
        if (isNew) {
            others.forEach(other -> node.send(other, new Newcomer()));
            executor.schedule(GREET_AGAIN_NS, this::greet);
        }
    }

    void receive(NodeId from, ToVoter message) {
        VoterHost here = voter;
        switch (message) {
            case Newcomer newcomer -> executor.execute(() -> meet(from));
            case RollCall call -> {
                executor.execute(() -> called(call.hasPart()));
                if (here != null && call.hasPart()) {
                    here.receive(from, call);
                }
            }
            default -> {
                if (here != null) {
                    here.receive(from, message);
                }
            }
        }
    }

    private void meet(NodeId other) {
        unheard.remove(other);
        // A node that has lost its data must not replace the controller that it had.
        boolean mayFound =
                !others.isEmpty() && unheard.isEmpty() && !environment.features().isRejoining();
        if (mayFound && isNew && options.isVoter() && voter == null) {
            take(0);
        }
    }

    private void called(boolean hasPart) {
        VoterHost here = voter;
        isNew = false;
        dismissals = hasPart ? 0 : dismissals + 1;
        if (hasPart && here == null) {
            int known = VoterHost.number(options, groups).orElseGet(this::newNumber);
            LOG.info("This node becomes a voter of the controller, as member {}", known);
            take(known);
        } else if (here != null && dismissals >= DISMISSALS_MIN) {
            LOG.info("This node is no longer a voter of the controller");
            voter = null;
            here.close();
        }
    }

    private int newNumber() {
        return environment.random().nextInt(1, Integer.MAX_VALUE);
    }

    boolean isRunning() {
        VoterHost here = voter;
        return here != null && !here.hasFailed();
    }

    Optional<ControllerState> appliedState() {
        return Optional.ofNullable(voter)
                .filter(here -> !here.hasFailed() && !here.knowsNothing())
                .map(VoterHost::state);
    }

    void disconnected(NodeId peer) {
        VoterHost here = voter;
        if (here != null) {
            here.disconnected(peer);
        }
    }

    @Override
    public void close() {
        executor.close();
        VoterHost here = voter;
        if (here != null) {
            here.close();
        }
    }
}
