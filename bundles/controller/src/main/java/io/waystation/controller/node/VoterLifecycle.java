package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.Message.EmptyNodeNotice;
import io.waystation.controller.protocol.Message.MembershipRequest;
import io.waystation.controller.protocol.Message.ToVoter;
import io.waystation.internal.file.DurableFiles;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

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
 * Starts, stops and repairs this node's voter. The voter starts in one of three ways:
 *
 * <ul>
 *   <li>as the Raft member stored on disk;
 *   <li>as an initial member, once all known nodes have reported that they have no controller
 *       state;
 *   <li>as a new member, at the leader's request.
 * </ul>
 *
 * <p>On a node that has lost its disk, a restart looks like a first start. Such a node still does
 * not create a second controller, because peers that have state never report that they have none.
 *
 * <p>A damaged voter stops. Its files are set aside only when a leader contacts it, which proves
 * that the others can rebuild it. It then joins as a new member. The same happens if the leader's
 * state comes from a later {@code cluster recover} than the voter's own.
 */
final class VoterLifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterLifecycle.class);
    private static final int TASKS_MAX = 1_000;
    private static final long ANNOUNCE_INTERVAL_NS = 200_000_000;

    /**
     * The voter stops after this many consecutive membership requests have reported that this node
     * is not a member. One request is not enough, because a deposed leader may keep sending
     * requests for a second.
     */
    private static final int EXCLUSIONS_MIN = 4;

    private static final long RECOVERY_NS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long RECOVERY_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    /**
     * The minimum free disk space required to reopen a failed voter. With less, the voter would
     * fail again.
     */
    private static final long RECOVERY_FREE_BYTES = 256 << 10;

    /**
     * The number of consecutive failures, on a disk with free space, after which a voter counts as
     * damaged.
     */
    private static final int FAILURES_MAX = 3;

    private static final long REBUILD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long COMPARE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SCRUB_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final VoterDirectory directory;
    private final VoterHealth health;
    private final VoterDigests digests;

    /** The {@linkplain VoterSet#recovery recovery id} that each leader has last announced. */
    private final Map<NodeId, Long> recoveries = new ConcurrentHashMap<>();

    private final ControllerOptions options;
    private final ControllerNode node;
    private final NodeEnvironment environment;
    private final RaftGroups groups;
    private final RaftTimes raftTimes;
    private final SerialExecutor executor;

    /**
     * Whether this node is a single-node cluster, as opposed to a node that has not discovered its
     * peers yet.
     */
    private final boolean isSingleNode;

    private volatile @Nullable VoterHost voter;

    // The following fields are confined to the executor.
    private final Set<NodeId> peers;
    private final Set<NodeId> peersNotReportedEmpty;
    private boolean isBootstrapping = true;
    private int consecutiveExclusions;
    private int memberNumber;
    private List<RaftMember> initialMembers = List.of();
    private int failures;
    private @Nullable Long rebuiltNs;
    private long recoveryNs = RECOVERY_NS_MIN;

    /**
     * Opens the stored voter, if there is one, and starts the periodic checks. Blocks on disk I/O.
     */
    VoterLifecycle(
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
        this.peers = new TreeSet<>(node.nodes());
        peers.remove(options.self());
        this.peersNotReportedEmpty = new TreeSet<>(peers);
        isSingleNode = peers.isEmpty() && !environment.features().isRejoining();
        directory = new VoterDirectory(options.directory());
        health = node.health();
        try {
            openStored();
        } catch (RuntimeException e) {
            if (!directory.isDamage(e)) {
                throw e;
            }
            markDamaged(e);
        }
        digests = new VoterDigests(node.transport());
        executor = environment.backgroundExecutor("voter-seat", TASKS_MAX);
        executor.execute(this::announceEmpty);
        executor.execute(this::compareDigests);
        executor.schedule(recoveryNs, this::recover);
        executor.schedule(SCRUB_INTERVAL_NS, this::scrub);
    }

    private void openStored() {
        if (Files.exists(directory.recoveredMarker())) {
            RecoveredVoter.createGroup(options.self(), directory, groups, raftTimes);
        }
        OptionalInt known = VoterHost.storedMemberNumber(options, groups);
        if (known.isPresent() && !peers.isEmpty() && !directory.hasDatabase()) {
            // Treat a missing database as damage. The Raft log could restore the controller state,
            // but not this voter's agreements to elections.
            throw new VoterDamagedException("its database is missing or empty");
        }
        if (known.isPresent() || isSingleNode) {
            openVoter(known.orElseGet(this::newNumber));
        }
    }

    private void markDamaged(RuntimeException cause) {
        isBootstrapping = false;
        health.damaged(String.valueOf(cause.getMessage()));
    }

    /**
     * Reopens a voter that has failed, typically on a full disk. To the other voters this looks
     * like a restart of the node. The voter resumes from its durable state, and waits for its
     * earlier lease promises to expire.
     */
    private void recover() {
        VoterHost host = voter;
        RuntimeException failure = host == null ? null : host.failure();
        if (host == null || failure == null) {
            recoveryNs = RECOVERY_NS_MIN;
            failures = 0;
            if (host != null) {
                health.healthy();
            }
        } else if (options.directory().toFile().getUsableSpace() >= RECOVERY_FREE_BYTES) {
            recoveryNs = Math.min(2 * recoveryNs, RECOVERY_NS_MAX);
            if (++failures >= FAILURES_MAX && directory.isDamage(failure)) {
                markDamaged(failure);
            }
            try {
                host.close();
                openVoter(memberNumber, initialMembers);
                LOG.info("Controller voter reopened");
            } catch (VoterDamagedException e) {
                markDamaged(e);
            } catch (RuntimeException e) {
                LOG.warn("Failed to reopen the controller voter; will retry: {}", e.toString());
            }
        }
        executor.schedule(recoveryNs, this::recover);
    }

    private void compareDigests() {
        executor.schedule(COMPARE_INTERVAL_NS, this::compareDigests);
        VoterHost host = voter;
        if (host == null || host.hasFailed()) {
            health.differsFrom(Set.of());
            return;
        }
        VoterDigests.Comparison comparison =
                digests.compare(options.self(), host.applied(), host.isFollower());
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

    /**
     * Verifies and repairs the newest snapshot. A leader sends its snapshot to new members, so a
     * damaged one would block every rebuild.
     */
    private void scrub() {
        executor.schedule(SCRUB_INTERVAL_NS, this::scrub);
        VoterHost host = voter;
        try {
            if (host != null && !host.hasFailed()) {
                Optional<SnapshotFiles> snapshot = SnapshotFiles.newest(directory.raft());
                if (snapshot.isPresent()) {
                    snapshot.get().repair(host.applied());
                }
            }
        } catch (IOException | WaystationException e) {
            LOG.debug("Failed to verify the snapshot; it may have been replaced: {}", e.toString());
        }
    }

    private void closeVoter() {
        VoterHost host = voter;
        voter = null;
        if (host != null) {
            host.close();
        }
    }

    private void openVoter(int number) {
        openVoter(number, initialMembers(new RaftMember(options.self(), number)));
    }

    private void openVoter(int number, List<RaftMember> firstMembers) {
        if (Files.exists(directory.divergedMarker())) {
            throw new VoterDamagedException("its state differed from that of a majority");
        }
        memberNumber = number;
        initialMembers = firstMembers;
        RaftMember member = new RaftMember(options.self(), number);
        voter =
                new VoterHost(
                        member, initialMembers, options, node, environment, groups, raftTimes);
    }

    /**
     * Returns the initial members of the Raft group, or an empty list for a member that joins
     * later. Initial members all have the number 0, because they must know each other's numbers in
     * advance.
     */
    private List<RaftMember> initialMembers(RaftMember member) {
        if (isSingleNode) {
            return List.of(member);
        }
        return member.number() > 0
                ? List.of()
                : options.voters().voters().stream().map(node -> new RaftMember(node, 0)).toList();
    }

    private void announceEmpty() {
        VoterHost host = voter;
        isBootstrapping &= host == null || host.isEmpty();
        if (isBootstrapping) {
            peers.forEach(peer -> node.send(peer, new EmptyNodeNotice()));
            executor.schedule(ANNOUNCE_INTERVAL_NS, this::announceEmpty);
        }
    }

    void receive(NodeId from, ToVoter message) {
        VoterHost host = voter;
        switch (message) {
            case EmptyNodeNotice notice -> {
                executor.execute(() -> onEmptyPeer(from));
                if (host != null) {
                    host.reportEmpty(from);
                }
            }
            case MembershipRequest request -> {
                long recovery = recoveries.getOrDefault(from, 0L);
                if (!isOutdated(recovery)) {
                    executor.execute(
                            () -> onMembershipRequest(from, recovery, request.isIncluded()));
                    if (host != null && request.isIncluded() && !isSupersededBy(recovery)) {
                        host.receive(from, request);
                    }
                }
            }
            default -> {
                if (host != null) {
                    host.receive(from, message);
                }
            }
        }
    }

    /**
     * Records the recovery id of an announced voter set. A leader announces its set before each
     * membership request.
     */
    void onVoterSetUpdate(NodeId from, VoterSet voters) {
        recoveries.put(from, voters.recovery());
    }

    /**
     * Returns whether a leader's recovery id is lower than another known one, which means that a
     * later {@code cluster recover} has replaced its voter set.
     */
    private boolean isOutdated(long recovery) {
        return state().voters().recovery() > recovery
                || recoveries.values().stream().anyMatch(known -> known > recovery);
    }

    private boolean isSupersededBy(long recovery) {
        VoterSet own = state().voters();
        return own.version() > 0 && own.recovery() < recovery;
    }

    private void onEmptyPeer(NodeId peer) {
        peersNotReportedEmpty.remove(peer);
        // A node that has lost its data must not create a new controller in place of the existing
        // one.
        boolean mayBootstrap =
                !peers.isEmpty()
                        && peersNotReportedEmpty.isEmpty()
                        && !environment.features().isRejoining();
        if (mayBootstrap && isBootstrapping && options.isInitialVoter() && voter == null) {
            openVoter(0);
        }
    }

    private void onMembershipRequest(NodeId leader, long recovery, boolean isIncluded) {
        isBootstrapping = false;
        consecutiveExclusions = isIncluded ? 0 : consecutiveExclusions + 1;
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
        if (isIncluded && voter == null && !health.isDamaged()) {
            join();
        } else if (voter != null && consecutiveExclusions >= EXCLUSIONS_MIN) {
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
            int known = VoterHost.storedMemberNumber(options, groups).orElseGet(this::newNumber);
            LOG.info("This node becomes a voter of the controller, as member {}", known);
            // The Raft group already exists, so join it instead of creating one, even if this node
            // started as a single-node cluster.
            openVoter(
                    known,
                    known == 0 ? initialMembers(new RaftMember(options.self(), 0)) : List.of());
        } catch (RuntimeException e) {
            if (!directory.isDamage(e)) {
                throw e;
            }
            markDamaged(e);
        }
    }

    private int newNumber() {
        return environment.random().nextInt(1, Integer.MAX_VALUE);
    }

    Optional<VoterHost> running() {
        return Optional.ofNullable(voter).filter(host -> !host.hasFailed());
    }

    private ControllerState state() {
        VoterHost host = voter;
        return host == null ? ControllerState.EMPTY : host.state();
    }

    boolean isRunning() {
        VoterHost host = voter;
        return host != null && !host.hasFailed();
    }

    Optional<ControllerState> appliedState() {
        return Optional.ofNullable(voter)
                .filter(host -> !host.hasFailed() && !host.isEmpty())
                .map(VoterHost::state);
    }

    void disconnected(NodeId peer) {
        VoterHost host = voter;
        if (host != null) {
            host.disconnected(peer);
        }
    }

    @Override
    public void close() {
        executor.close();
        digests.close();
        VoterHost host = voter;
        if (host != null) {
            host.close();
        }
    }
}
