package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.Message.Newcomer;
import io.waystation.controller.protocol.Message.RollCall;
import io.waystation.controller.protocol.Message.ToVoter;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.file.DurableFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A node's place among the voters: taken by the member that it has on its disk, by a first one when
 * all nodes that it knows are as new, or by another one when the voter that leads calls for it. A
 * node that has lost its disk cannot tell itself from a new one; but the others can: they know what
 * was decided, and do not say that they are new.
 *
 * <p>A damaged voter stops. Its files are set aside only when a leader calls it, which proves that
 * the others can rebuild it; it then joins as a new member. So does a voter that is called by the
 * leader of a later recovery.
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

    /** A voter that fails so often in a row, on a disk with free space, is damaged. */
    private static final int FAILURES_MAX = 3;

    private static final long REBUILD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long COMPARE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SCRUB_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final VoterDirectory directory;
    private final VoterHealth health;
    private final VoterDigests digests;

    /** The recovery that each leader has last announced. */
    private final Map<NodeId, Long> recoveries = new ConcurrentHashMap<>();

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
    private List<RaftMember> founders = List.of();
    private int failures;
    private @Nullable Long rebuiltNs;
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
        directory = new VoterDirectory(options.folder());
        health = node.health();
        try {
            openStored();
        } catch (RuntimeException e) {
            if (!directory.isDamage(e)) {
                throw e;
            }
            damaged(e);
        }
        digests = new VoterDigests(node.transport());
        executor = environment.executor("voter-seat", TASKS_MAX);
        executor.execute(this::greet);
        executor.execute(this::compare);
        executor.schedule(recoveryNs, this::recover);
        executor.schedule(SCRUB_INTERVAL_NS, this::scrub);
    }

    private void openStored() {
        if (Files.exists(directory.recoveredMarker())) {
            RecoveredVoter.createGroup(options.self(), directory, groups, raftTimes);
        }
        OptionalInt known = VoterHost.number(options, groups);
        if (known.isPresent() && !others.isEmpty() && !directory.hasDatabase()) {
            // The log could restore the state, but not this member's election agreements.
            throw new VoterDamagedException("its database is missing or empty");
        }
        if (known.isPresent() || isAlone) {
            take(known.orElseGet(this::newNumber));
        }
    }

    private void damaged(RuntimeException cause) {
        isNew = false;
        health.damaged(String.valueOf(cause.getMessage()));
    }

    /**
     * Reopens a voter that has failed, typically on a full disk. To the other voters this is a
     * restart of the node: it resumes from what is durable, and waits for its earlier promises to
     * expire.
     */
    private void recover() {
        VoterHost here = voter;
        RuntimeException failure = here == null ? null : here.failure();
        if (here == null || failure == null) {
            recoveryNs = RECOVERY_NS_MIN;
            failures = 0;
            if (here != null) {
                health.healthy();
            }
        } else if (options.folder().toFile().getUsableSpace() >= RECOVERY_FREE_BYTES) {
            recoveryNs = Math.min(2 * recoveryNs, RECOVERY_NS_MAX);
            if (++failures >= FAILURES_MAX && directory.isDamage(failure)) {
                damaged(failure);
            }
            try {
                here.close();
                take(memberNumber, founders);
                LOG.info("Controller voter reopened");
            } catch (VoterDamagedException e) {
                damaged(e);
            } catch (RuntimeException e) {
                LOG.warn("Failed to reopen the controller voter; will retry: {}", e.toString());
            }
        }
        executor.schedule(recoveryNs, this::recover);
    }

    private void compare() {
        executor.schedule(COMPARE_INTERVAL_NS, this::compare);
        VoterHost here = voter;
        if (here == null || here.hasFailed()) {
            health.differsFrom(Set.of());
            return;
        }
        VoterDigests.Comparison comparison =
                digests.compare(options.self(), here.applied(), here.isFollower());
        health.differsFrom(comparison.isOutvoted() ? Set.of() : comparison.differing());
        if (comparison.isOutvoted()) {
            health.damaged("its state differs from that of " + comparison.differing());
            closeVoter();
            try {
                DurableFiles.replace(directory.divergedMarker(), "");
            } catch (IOException e) {
                LOG.warn("Failed to mark the controller voter as damaged: {}", e.toString());
            }
        }
    }

    /** A leader sends its snapshot to new members, so a damaged one would block every rebuild. */
    private void scrub() {
        executor.schedule(SCRUB_INTERVAL_NS, this::scrub);
        VoterHost here = voter;
        try {
            if (here != null && !here.hasFailed()) {
                Optional<SnapshotFiles> snapshot = SnapshotFiles.newest(directory.raft());
                if (snapshot.isPresent()) {
                    snapshot.get().repair(here.applied());
                }
            }
        } catch (IOException | WaystationException e) {
            LOG.debug("Failed to verify the snapshot; it may have been replaced: {}", e.toString());
        }
    }

    private void closeVoter() {
        VoterHost here = voter;
        voter = null;
        if (here != null) {
            here.close();
        }
    }

    private void take(int number) {
        take(number, founders(new RaftMember(options.self(), number)));
    }

    private void take(int number, List<RaftMember> firstMembers) {
        if (Files.exists(directory.divergedMarker())) {
            throw new VoterDamagedException("its state differed from that of a majority");
        }
        memberNumber = number;
        founders = firstMembers;
        RaftMember member = new RaftMember(options.self(), number);
        voter = new VoterHost(member, founders, options, node, environment, groups, raftTimes);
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
            case Newcomer newcomer -> {
                executor.execute(() -> meet(from));
                if (here != null) {
                    here.reportEmpty(from);
                }
            }
            case RollCall call -> {
                long recovery = recoveries.getOrDefault(from, 0L);
                if (!isOutdated(recovery)) {
                    executor.execute(() -> called(from, recovery, call.hasPart()));
                    if (here != null && call.hasPart() && !isSupersededBy(recovery)) {
                        here.receive(from, call);
                    }
                }
            }
            default -> {
                if (here != null) {
                    here.receive(from, message);
                }
            }
        }
    }

    /** Notes the voter set that a node announces. A leader does so before each roll call. */
    void noteVoters(NodeId from, VoterSet voters) {
        recoveries.put(from, voters.recovery());
    }

    /** Returns whether a leader belongs to voters that a recovery has replaced. */
    private boolean isOutdated(long recovery) {
        return state().voters().recovery() > recovery
                || recoveries.values().stream().anyMatch(known -> known > recovery);
    }

    private boolean isSupersededBy(long recovery) {
        VoterSet own = state().voters();
        return own.version() > 0 && own.recovery() < recovery;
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

    private void called(NodeId leader, long recovery, boolean hasPart) {
        isNew = false;
        dismissals = hasPart ? 0 : dismissals + 1;
        try {
            if (isSupersededBy(recovery)) {
                closeVoter();
                health.superseded(leader, directory.setAside("replaced"));
            } else if (health.isDamaged() && !leader.equals(options.self()) && isRebuildDue()) {
                rebuiltNs = environment.clock().monotonicNs();
                closeVoter();
                health.rebuilt(directory.setAside("damaged"));
            }
        } catch (IOException e) {
            LOG.error("Failed to set the controller voter's files aside: {}", e.toString());
            return;
        }
        if (hasPart && voter == null && !health.isDamaged()) {
            join();
        } else if (voter != null && dismissals >= DISMISSALS_MIN) {
            LOG.info("This node is no longer a voter of the controller");
            closeVoter();
        }
    }

    private boolean isRebuildDue() {
        return rebuiltNs == null
                || environment.clock().monotonicNs() - rebuiltNs >= REBUILD_INTERVAL_NS;
    }

    private void join() {
        try {
            int known = VoterHost.number(options, groups).orElseGet(this::newNumber);
            LOG.info("This node becomes a voter of the controller, as member {}", known);
            // The group exists, even if this node was alone when it started.
            take(known, known == 0 ? founders(new RaftMember(options.self(), 0)) : List.of());
        } catch (RuntimeException e) {
            if (!directory.isDamage(e)) {
                throw e;
            }
            damaged(e);
        }
    }

    private int newNumber() {
        return environment.random().nextInt(1, Integer.MAX_VALUE);
    }

    Optional<VoterHost> running() {
        return Optional.ofNullable(voter).filter(here -> !here.hasFailed());
    }

    private ControllerState state() {
        VoterHost here = voter;
        return here == null ? ControllerState.EMPTY : here.state();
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
        digests.close();
        VoterHost here = voter;
        if (here != null) {
            here.close();
        }
    }
}
