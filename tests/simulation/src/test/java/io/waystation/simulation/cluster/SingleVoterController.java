package io.waystation.simulation.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.PositionLimits;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.election.ElectionPlanner;
import io.waystation.controller.election.RecoveryWait;
import io.waystation.controller.lease.LeaseExtension;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.lease.MasterLease;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.lease.VoterPromises;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.SelfElectedReplica;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An in-memory controller with a single voter. It runs the real controller rules in real time on
 * one thread. It never fails, but nodes can be partitioned from it.
 */
final class SingleVoterController implements AutoCloseable {
    /** The value of {@code controller.recoveryWaitMs} in these tests. */
    static final long RECOVERY_WAIT_MS = 2_000;

    private static final NodeId SELF = new NodeId("voter");

    /**
     * Lease timing for the tests. The lease outlasts any pause of the test machine, so a pause
     * cannot depose a master. Tests call {@link #expireLease} instead of waiting for a lease to
     * expire.
     */
    private static final LeaseTimes TIMES = LeaseTimes.ofMs(600_000, 300, 100);

    private static final long REACHABLE_NS = TimeUnit.MILLISECONDS.toNanos(350);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("one-voter").factory());
    private final VoterPromises promises =
            new VoterPromises(new LeaseExtension(TIMES, 0, _ -> {}), System.nanoTime(), Map.of());

    /** The offset of the lease clock from {@link System#nanoTime}, in nanoseconds. */
    private final AtomicLong leaseClockOffsetNs = new AtomicLong();

    private final ElectionPlanner watch = new ElectionPlanner(1);
    private RecoveryWait recovery =
            new RecoveryWait(
                    TimeUnit.MILLISECONDS.toNanos(RECOVERY_WAIT_MS), System::currentTimeMillis);
    private final Set<NodeId> partitioned = new HashSet<>();
    private final Map<NodeId, ReplicaSession> sessions = new HashMap<>();
    private final Map<NodeId, SelfElectedReplica> selfElected = new ConcurrentHashMap<>();
    private final Set<NodeId> strategyChangeRequesters = ConcurrentHashMap.newKeySet();
    private volatile boolean isHoldingChanges;
    private volatile long limitDelayMs;
    private volatile @Nullable NodeId successor;
    private List<NodeId> desiredMembers;
    private GroupCommand.@Nullable HandOver handOver;
    private final GroupName name;
    private volatile ControllerState state = ControllerState.EMPTY;

    SingleVoterController(GroupName group, List<NodeId> members) {
        name = group;
        desiredMembers = members;
        apply(new GroupCommand.Configure(group, members));
        var _ = thread.scheduleWithFixedDelay(this::runLeaderStep, 0, 20, TimeUnit.MILLISECONDS);
    }

    private void runLeaderStep() {
        if (!group().isSelfElected()) {
            runLeaderStep(group());
            finishHandOver();
        }
        List<NodeId> members =
                group().isSelfElected() ? members().stream().sorted().toList() : desiredMembers;
        if (!members.isEmpty()) {
            apply(new GroupCommand.Configure(name, members));
        }
        selfElected.forEach((node, replica) -> {
            if (!partitioned.contains(node)) {
                replica.want(desiredState());
            }
        });
    }

    private GroupWish desiredState() {
        Map<String, String> options = group().options();
        return new GroupWish(
                desiredMembers,
                Set.copyOf(Configuration.nodes(options, Configuration.DRAINED)),
                options,
                group().strategyEpoch());
    }

    /**
     * Permits an unclean election of the candidate. The permission expires with the controller's
     * next decision for the group.
     */
    void permitUnclean(NodeId candidate) {
        thread.execute(
                () -> apply(new GroupCommand.PermitUnclean(name, group().version(), candidate)));
    }

    /** Requests a hand-over; ignored unless the candidate is in sync. */
    void handOver(NodeId candidate) {
        thread.execute(() -> beginHandOver(group(), candidate));
    }

    /**
     * Sets the node that takes over when a master requests a hand-over without naming one. If it is
     * null, the controller refuses such requests.
     */
    void grantHandOversTo(@Nullable NodeId candidate) {
        successor = candidate;
    }

    private void beginHandOver(GroupRecord group, NodeId candidate) {
        selfElected.values().forEach(replica -> replica.handOver(candidate));
        ReplicaSession master = sessions.get(group.master());
        if (master != null && !master.node.equals(candidate) && group.isElectable(candidate)) {
            master.resignedVersion = group.version();
            handOver =
                    new GroupCommand.HandOver(
                            name,
                            master.node,
                            group.term(),
                            group.version(),
                            candidate,
                            master.logEnd.get());
        }
    }

    /**
     * Completes a pending hand-over once the candidate has replicated the master's entire log, as
     * the real controller does.
     */
    private void finishHandOver() {
        GroupCommand.HandOver command = handOver;
        LogEnd end =
                command == null
                        ? null
                        : reachableLogEnds(System.nanoTime()).get(command.candidate());
        if (command != null && end != null && end.compareTo(command.end()) >= 0) {
            handOver = null;
            apply(command);
            grantLease(name, leaseClockNs());
        }
    }

    /** Sets the desired members of the group. */
    void setDesiredMembers(List<NodeId> members) {
        thread.execute(() -> desiredMembers = members);
    }

    /** Sets a group option, as an operator would. */
    void set(String option, String value) {
        put(Configuration.key(name, option), value);
    }

    /**
     * Sets a value in the configuration document, as an operator would. An empty value removes the
     * key.
     */
    void put(String key, String value) {
        thread.execute(() -> {
            long revision = state.configuration().revision();
            Map<String, String> values = new HashMap<>(state.configuration().values());
            values.compute(key, (same, old) -> value.isEmpty() ? null : value);
            apply(new ReplaceConfiguration(revision, "operator", 0, revision, 0, values));
        });
    }

    /**
     * Sets whether strategy changes are suspended. While they are, the controller records the
     * masters' change requests but does not apply them. Also clears {@link
     * #strategyChangeRequesters()}.
     */
    void holdChanges(boolean isHolding) {
        strategyChangeRequesters.clear();
        isHoldingChanges = isHolding;
    }

    /**
     * Returns the nodes that have requested a strategy change since the last call to {@link
     * #holdChanges}.
     */
    Set<NodeId> strategyChangeRequesters() {
        return strategyChangeRequesters;
    }

    /** Returns the controller's current record of the group. */
    GroupRecord group() {
        return Objects.requireNonNull(state.group(name));
    }

    /**
     * Returns the group's members as reported by its master, or an empty set if none are reported.
     * Applies only to groups that run their own elections.
     */
    Set<NodeId> members() {
        return selfElected.values().stream()
                .map(SelfElectedReplica::members)
                .filter(members -> !members.isEmpty())
                .findFirst()
                .orElse(Set.of());
    }

    MastershipProvider of(NodeId node) {
        return new NoController() {
            @Override
            public Mastership open(
                    GroupName group,
                    ReplicaIdentity identity,
                    Supplier<LogEnd> logEnd,
                    Map<String, String> options) {
                return new ReplicaSession(group, node, identity, logEnd);
            }
        };
    }

    /**
     * Partitions a node from the controller. Once this method returns, the controller ignores all
     * requests from that node.
     */
    void cut(NodeId node) {
        CompletableFuture.runAsync(
                        () -> {
                            partitioned.add(node);
                            sessions.remove(node);
                        },
                        thread)
                .join();
    }

    /**
     * After {@code afterMs}, advances the lease clock far enough to expire the node's lease. Does
     * nothing if the node is not a master.
     */
    void expireLease(NodeId node, long afterMs) {
        var _ =
                thread.schedule(
                        () -> {
                            boolean isMaster =
                                    state.groups().values().stream()
                                            .anyMatch(group -> node.equals(group.master()));
                            leaseClockOffsetNs.addAndGet(
                                    isMaster ? TIMES.leaseNs() + TIMES.marginNs() : 0);
                        },
                        afterMs,
                        TimeUnit.MILLISECONDS);
    }

    /**
     * Expires the previous master's lease if the group currently has no master, as after a restart
     * of the master.
     */
    void expireOrphanedLease() {
        thread.execute(() ->
                leaseClockOffsetNs.addAndGet(
                        group().master() == null ? TIMES.leaseNs() + TIMES.marginNs() : 0));
    }

    private long leaseClockNs() {
        return System.nanoTime() + leaseClockOffsetNs.get();
    }

    void heal(NodeId node) {
        thread.execute(() -> partitioned.remove(node));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void apply(ControllerCommand command) {
        state = state.apply(command).state();
    }

    private void runLeaderStep(GroupRecord group) {
        long now = System.nanoTime();
        long leaseNow = leaseClockNs();
        Set<NodeId> expired =
                promises.hasExpired(group.group(), leaseNow) ? Set.of(SELF) : Set.of();
        ElectionPlanner.Step step = next(group, expired, Set.of(), now);
        if (step instanceof ElectionPlanner.RequestAgreement request
                && promises.agree(group, request.version(), leaseNow)) {
            step = next(group, expired, Set.of(SELF), now);
        }
        if (step instanceof ElectionPlanner.Submit submit) {
            apply(submit.command());
            grantLease(group.group(), leaseNow);
        }
        Optional.ofNullable(PositionLimits.extensionDue(group(), reachableLogEnds(now)))
                .ifPresent(this::extendLimit);
    }

    private void extendLimit(ControllerCommand extension) {
        var _ = thread.schedule(() -> apply(extension), limitDelayMs, TimeUnit.MILLISECONDS);
    }

    /** Makes the controller slow to raise the master's position limit. */
    void delayPositionLimit(long delayMs) {
        limitDelayMs = delayMs;
    }

    private ElectionPlanner.Step next(
            GroupRecord group, Set<NodeId> expired, Set<NodeId> agreed, long now) {
        Map<NodeId, Long> unverified = new HashMap<>();
        sessions.forEach((node, session) -> {
            if (!session.isVerified) {
                unverified.put(node, session.openedNs);
            }
        });
        Map<NodeId, LogEnd> ends = reachableLogEnds(now);
        unverified.keySet().retainAll(ends.keySet());
        return recovery.next(
                watch,
                group,
                new ElectionPlanner.Observation(expired, agreed, ends),
                new RecoveryWait.Reports(unverified, Set.of()),
                now);
    }

    /** Sets {@code controller.recoveryWaitMs}. */
    void recoveryWaitMs(long waitMs) {
        thread.execute(() ->
                recovery =
                        new RecoveryWait(
                                TimeUnit.MILLISECONDS.toNanos(waitMs), System::currentTimeMillis));
    }

    /**
     * Grants the elected master a lease immediately, so that a late first heartbeat cannot cause a
     * failover.
     */
    private void grantLease(GroupName name, long leaseNow) {
        GroupRecord group = state.group(name);
        NodeId master = group == null ? null : group.master();
        if (group != null && master != null) {
            promises.confirmHeartbeat(group, master, group.term(), leaseNow);
        }
    }

    private Map<NodeId, LogEnd> reachableLogEnds(long now) {
        Map<NodeId, LogEnd> ends = new HashMap<>();
        sessions.forEach((node, session) -> {
            if (!session.hasLeft && now - session.lastHeartbeatNs < REACHABLE_NS) {
                ends.put(node, session.logEnd.get());
            }
        });
        return ends;
    }

    /**
     * The controller session of one replica, from the replica's start to its stop. The session's
     * lease and registration state are guarded by its own monitor.
     */
    private final class ReplicaSession extends NoController {
        private final GroupName group;
        private final NodeId node;
        private final ReplicaIdentity identity;
        private final Supplier<LogEnd> logEnd;
        private final long incarnation = ThreadLocalRandom.current().nextLong();
        private @Nullable ReplicaReport report;
        private @Nullable Consumer<GroupDecision> listener;
        private @Nullable MasterLease lease;
        private Term leaseTerm = Term.NONE;
        private volatile long version;
        private volatile long resignedVersion = -1;
        private long heartbeatCount;
        private long lastHeartbeatNs = Long.MIN_VALUE / 2;
        private volatile boolean hasLeft;
        private volatile boolean isVerified = true;
        private final long openedNs = System.nanoTime();

        ReplicaSession(
                GroupName group, NodeId node, ReplicaIdentity identity, Supplier<LogEnd> logEnd) {
            this.group = group;
            this.node = node;
            this.identity = identity;
            this.logEnd = logEnd;
        }

        @Override
        public synchronized void join(LogEnd end, Consumer<GroupDecision> decisions) {
            report = new ReplicaReport(identity, end);
            listener = decisions;
            var _ =
                    thread.scheduleWithFixedDelay(
                            this::heartbeat,
                            0,
                            TIMES.heartbeatIntervalNs() / 2,
                            TimeUnit.NANOSECONDS);
        }

        @Override
        public void setVerified(boolean verified) {
            isVerified = verified;
        }

        @Override
        public void yieldTo(GroupDecision expected, NodeId candidate, LogEnd common) {
            resignedVersion = expected.version();
            thread.execute(() ->
                    handOver =
                            new GroupCommand.HandOver(
                                    group,
                                    node,
                                    expected.term(),
                                    expected.version(),
                                    candidate,
                                    common));
        }

        @Override
        public void takeOrders(SelfElectedReplica replica) {
            selfElected.put(node, replica);
        }

        @Override
        public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
            thread.execute(() -> {
                if (!hasLeft && !partitioned.contains(node)) {
                    apply(
                            new GroupCommand.AlterInSync(
                                    group, node, expected.term(), expected.version(), inSync));
                }
            });
        }

        @Override
        public void changeStrategy(NextEra next) {
            long seen = version;
            thread.execute(() -> {
                if (!hasLeft && !partitioned.contains(node)) {
                    strategyChangeRequesters.add(node);
                    if (!isHoldingChanges) {
                        apply(new GroupCommand.ChangeStrategy(group, node, seen, next));
                    }
                }
            });
        }

        @Override
        public synchronized long leaseUntilNs(Term term) {
            long until =
                    lease != null && leaseTerm.equals(term) && version > resignedVersion
                            ? lease.untilNs(moment())
                            : Long.MIN_VALUE;
            return until == Long.MIN_VALUE ? until : until - leaseClockOffsetNs.get();
        }

        @Override
        public boolean handOver() {
            NodeId candidate = successor;
            if (candidate != null) {
                SingleVoterController.this.handOver(candidate);
            }
            return candidate != null;
        }

        @Override
        public void handOverTo(NodeId preferred) {
            if (successor != null) {
                SingleVoterController.this.handOver(preferred);
            }
        }

        @Override
        public void leave() {
            selfElected.remove(node);
            hasLeft = true;
        }

        private synchronized void heartbeat() {
            GroupRecord current = state.group(group);
            ReplicaReport reported = report;
            if (hasLeft || current == null || reported == null) {
                return;
            }
            heartbeatCount++;
            if (lease != null) {
                lease.recordHeartbeat(heartbeatCount, moment(), Long.MAX_VALUE);
            }
            if (partitioned.contains(node)) {
                return;
            }
            sessions.put(node, this);
            lastHeartbeatNs = System.nanoTime();
            if (current.strategyEpoch().isSelfElected()) {
                if (current.version() > version) {
                    applyDecision(current.decision());
                }
                return;
            }
            if (!current.isRegistered(node, incarnation)) {
                apply(new GroupCommand.Register(group, node, incarnation, reported));
                return;
            }
            if (lease != null
                    && promises.confirmHeartbeat(current, node, leaseTerm, leaseClockNs())) {
                lease.confirm(heartbeatCount, SELF, 0);
            }
            if (current.version() > version) {
                applyDecision(current.decision());
            }
        }

        private void applyDecision(GroupDecision decision) {
            version = decision.version();
            if (!decision.isMaster(node)) {
                lease = null;
            } else if (lease == null || !leaseTerm.equals(decision.term())) {
                lease = new MasterLease(TIMES, Set.of(SELF));
                leaseTerm = decision.term();
            }
            if (listener != null) {
                listener.accept(decision);
            }
        }

        private Moment moment() {
            long now = leaseClockNs();
            return new Moment(now, now);
        }
    }
}
