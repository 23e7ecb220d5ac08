package io.waystation.simulation.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.ElectionWatch;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.LeaseTimes;
import io.waystation.controller.MasterLease;
import io.waystation.controller.MasterLease.Moment;
import io.waystation.controller.Reaches;
import io.waystation.controller.RecoveryWait;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.VoterPromises;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.MastershipProvider;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.ReplicaIdentity;
import io.waystation.spi.mastership.ReplicaReport;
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
 * The controller's rules with one voter, in memory and real time, on one thread. It never fails; a
 * node can be cut off from it.
 */
final class OneVoter implements AutoCloseable {
    /** The value of {@code controller.recoveryWaitMs} in these tests. */
    static final long RECOVERY_WAIT_MS = 2_000;

    private static final NodeId SELF = new NodeId("voter");

    /**
     * Longer than any machine stands still, so that nobody loses an office by that. Nobody waits
     * for the end of one either: {@link #endLease}.
     */
    private static final LeaseTimes TIMES = LeaseTimes.ofMs(600_000, 300, 100);

    private static final long REACHABLE_NS = TimeUnit.MILLISECONDS.toNanos(350);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("one-voter").factory());
    private final VoterPromises promises = new VoterPromises(TIMES, System.nanoTime(), Map.of());

    /** How far the clock of leases is ahead of the system's. */
    private final AtomicLong aheadNs = new AtomicLong();

    private final ElectionWatch watch = new ElectionWatch(1);
    private RecoveryWait recovery =
            new RecoveryWait(
                    TimeUnit.MILLISECONDS.toNanos(RECOVERY_WAIT_MS), System::currentTimeMillis);
    private final Set<NodeId> cutOff = new HashSet<>();
    private final Map<NodeId, Life> lives = new HashMap<>();
    private final Map<NodeId, SelfElectedReplica> selfElected = new ConcurrentHashMap<>();
    private final Set<NodeId> askedToChange = ConcurrentHashMap.newKeySet();
    private volatile boolean isHoldingChanges;
    private volatile @Nullable NodeId successor;
    private List<NodeId> wanted;
    private GroupCommand.@Nullable HandOver handOver;
    private final GroupName name;
    private volatile ControllerState state = ControllerState.EMPTY;

    OneVoter(GroupName group, List<NodeId> members) {
        name = group;
        wanted = members;
        apply(new GroupCommand.Configure(group, members));
        var unused = thread.scheduleWithFixedDelay(this::lead, 0, 20, TimeUnit.MILLISECONDS);
    }

    private void lead() {
        if (!group().isSelfElected()) {
            lead(group());
            finishHandOver();
        }
        List<NodeId> members =
                group().isSelfElected() ? members().stream().sorted().toList() : wanted;
        if (!members.isEmpty()) {
            apply(new GroupCommand.Configure(name, members));
        }
        selfElected.forEach(
                (node, replica) -> {
                    if (!cutOff.contains(node)) {
                        replica.want(wish());
                    }
                });
    }

    private GroupWish wish() {
        Map<String, String> options = group().options();
        return new GroupWish(
                wanted,
                Set.copyOf(Configuration.nodes(options, Configuration.DRAINED)),
                options,
                group().era());
    }

    /** Permits an unclean election, until the group's next decision. */
    void permitUnclean(NodeId candidate) {
        thread.execute(
                () -> apply(new GroupCommand.PermitUnclean(name, group().version(), candidate)));
    }

    /** Requests a hand-over; ignored unless the candidate is in sync. */
    void handOver(NodeId candidate) {
        thread.execute(() -> beginHandOver(group(), candidate));
    }

    /** Sets who takes over when a master itself asks for a hand-over; null for nobody. */
    void grantHandOversTo(@Nullable NodeId candidate) {
        successor = candidate;
    }

    private void beginHandOver(GroupRecord group, NodeId candidate) {
        selfElected.values().forEach(replica -> replica.handOver(candidate));
        Life master = lives.get(group.master());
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

    /** As in the real controller, the candidate must first have the master's whole log. */
    private void finishHandOver() {
        GroupCommand.HandOver command = handOver;
        LogEnd end = command == null ? null : ends(System.nanoTime()).get(command.candidate());
        if (command != null && end != null && end.compareTo(command.end()) >= 0) {
            handOver = null;
            apply(command);
            promise(name, leaseClockNs());
        }
    }

    /** Sets the desired members of the group. */
    void want(List<NodeId> members) {
        thread.execute(() -> wanted = members);
    }

    /** An operator sets an option of the group. */
    void set(String option, String value) {
        put(Configuration.key(name, option), value);
    }

    /** An operator sets a value of the configuration document; an empty one takes it away. */
    void put(String key, String value) {
        thread.execute(
                () -> {
                    long revision = state.configuration().revision();
                    Map<String, String> values = new HashMap<>(state.configuration().values());
                    values.compute(key, (same, old) -> value.isEmpty() ? null : value);
                    apply(new ReplaceConfiguration(revision, "operator", 0, revision, 0, values));
                });
    }

    /** Whether masters that ask for another strategy get it, or wait. */
    void holdChanges(boolean isHolding) {
        askedToChange.clear();
        isHoldingChanges = isHolding;
    }

    /** Who has asked for another strategy since it was said whether they get it. */
    Set<NodeId> askedToChange() {
        return askedToChange;
    }

    /** As it is known now. */
    GroupRecord group() {
        return Objects.requireNonNull(state.group(name));
    }

    /** As the master of a group tells that elects by itself. */
    Set<NodeId> members() {
        return selfElected.values().stream()
                .map(SelfElectedReplica::members)
                .filter(members -> !members.isEmpty())
                .findFirst()
                .orElse(Set.of());
    }

    MastershipProvider of(NodeId node) {
        return (group, identity, logEnd, options) -> new Life(group, node, identity, logEnd);
    }

    /** Nothing that the node says counts any more, once this returns. */
    void cut(NodeId node) {
        CompletableFuture.runAsync(
                        () -> {
                            cutOff.add(node);
                            lives.remove(node);
                        },
                        thread)
                .join();
    }

    /** So much time passes for leases that one which a node has is over, if it is master. */
    void endLease(NodeId node, long afterMs) {
        var unused =
                thread.schedule(
                        () -> {
                            boolean isMaster =
                                    state.groups().values().stream()
                                            .anyMatch(group -> node.equals(group.master()));
                            aheadNs.addAndGet(isMaster ? TIMES.leaseNs() + TIMES.marginNs() : 0);
                        },
                        afterMs,
                        TimeUnit.MILLISECONDS);
    }

    /** Expires the lease of a master that has restarted on its own. */
    void endOrphanedLease() {
        thread.execute(
                () ->
                        aheadNs.addAndGet(
                                group().master() == null ? TIMES.leaseNs() + TIMES.marginNs() : 0));
    }

    private long leaseClockNs() {
        return System.nanoTime() + aheadNs.get();
    }

    void heal(NodeId node) {
        thread.execute(() -> cutOff.remove(node));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void apply(ControllerCommand command) {
        state = state.apply(command).state();
    }

    private void lead(GroupRecord group) {
        long now = System.nanoTime();
        long leaseNow = leaseClockNs();
        Set<NodeId> over = promises.hasRunOut(group.group(), leaseNow) ? Set.of(SELF) : Set.of();
        ElectionWatch.Step step = next(group, over, Set.of(), now);
        if (step instanceof ElectionWatch.AskToAgree ask
                && promises.agree(group, ask.version(), leaseNow)) {
            step = next(group, over, Set.of(SELF), now);
        }
        if (step instanceof ElectionWatch.Submit submit) {
            apply(submit.command());
            promise(group.group(), leaseNow);
        }
        Optional.ofNullable(Reaches.due(group(), ends(now))).ifPresent(this::apply);
    }

    private ElectionWatch.Step next(
            GroupRecord group, Set<NodeId> runOut, Set<NodeId> agreed, long now) {
        Map<NodeId, Long> unverified = new HashMap<>();
        lives.forEach(
                (node, life) -> {
                    if (!life.isVerified) {
                        unverified.put(node, life.openedNs);
                    }
                });
        Map<NodeId, LogEnd> ends = ends(now);
        unverified.keySet().retainAll(ends.keySet());
        return recovery.next(
                watch,
                group,
                new ElectionWatch.Heard(runOut, agreed, ends),
                new RecoveryWait.Reports(unverified, Set.of()),
                now);
    }

    /** Sets {@code controller.recoveryWaitMs}. */
    void recoveryWaitMs(long waitMs) {
        thread.execute(
                () ->
                        recovery =
                                new RecoveryWait(
                                        TimeUnit.MILLISECONDS.toNanos(waitMs),
                                        System::currentTimeMillis));
    }

    /** Whoever is elected keeps its office however late its first beat comes. */
    private void promise(GroupName name, long leaseNow) {
        GroupRecord group = state.group(name);
        NodeId master = group == null ? null : group.master();
        if (group != null && master != null) {
            promises.beat(group, master, group.term(), leaseNow);
        }
    }

    private Map<NodeId, LogEnd> ends(long now) {
        Map<NodeId, LogEnd> ends = new HashMap<>();
        lives.forEach(
                (node, life) -> {
                    if (!life.hasLeft && now - life.heardNs < REACHABLE_NS) {
                        ends.put(node, life.logEnd.get());
                    }
                });
        return ends;
    }

    /** Of one replica; its state is guarded by itself. */
    private final class Life implements Mastership {
        private final GroupName group;
        private final NodeId node;
        private final ReplicaIdentity identity;
        private final Supplier<LogEnd> logEnd;
        private final long start = ThreadLocalRandom.current().nextLong();
        private @Nullable ReplicaReport report;
        private @Nullable Consumer<GroupDecision> listener;
        private @Nullable MasterLease lease;
        private Term leaseTerm = Term.NONE;
        private volatile long version;
        private volatile long resignedVersion = -1;
        private long beats;
        private long heardNs = Long.MIN_VALUE / 2;
        private volatile boolean hasLeft;
        private volatile boolean isVerified = true;
        private final long openedNs = System.nanoTime();

        Life(GroupName group, NodeId node, ReplicaIdentity identity, Supplier<LogEnd> logEnd) {
            this.group = group;
            this.node = node;
            this.identity = identity;
            this.logEnd = logEnd;
        }

        @Override
        public synchronized void join(LogEnd end, Consumer<GroupDecision> decisions) {
            report = new ReplicaReport(identity, end);
            listener = decisions;
            var unused =
                    thread.scheduleWithFixedDelay(
                            this::beat, 0, TIMES.beatNs() / 2, TimeUnit.NANOSECONDS);
        }

        @Override
        public void setVerified(boolean verified) {
            isVerified = verified;
        }

        @Override
        public void yieldTo(GroupDecision expected, NodeId candidate, LogEnd common) {
            resignedVersion = expected.version();
            thread.execute(
                    () ->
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
            thread.execute(
                    () -> {
                        if (!hasLeft && !cutOff.contains(node)) {
                            apply(
                                    new GroupCommand.AlterInSync(
                                            group,
                                            node,
                                            expected.term(),
                                            expected.version(),
                                            inSync));
                        }
                    });
        }

        @Override
        public void changeStrategy(NextEra next) {
            long seen = version;
            thread.execute(
                    () -> {
                        if (!hasLeft && !cutOff.contains(node)) {
                            askedToChange.add(node);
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
            return until == Long.MIN_VALUE ? until : until - aheadNs.get();
        }

        @Override
        public boolean handOver() {
            NodeId candidate = successor;
            if (candidate != null) {
                OneVoter.this.handOver(candidate);
            }
            return candidate != null;
        }

        @Override
        public void leave() {
            selfElected.remove(node);
            hasLeft = true;
        }

        private synchronized void beat() {
            GroupRecord known = state.group(group);
            ReplicaReport reported = report;
            if (hasLeft || known == null || reported == null) {
                return;
            }
            beats++;
            if (lease != null) {
                lease.send(beats, moment(), Long.MAX_VALUE);
            }
            if (cutOff.contains(node)) {
                return;
            }
            lives.put(node, this);
            heardNs = System.nanoTime();
            if (known.era().isSelfElected()) {
                if (known.version() > version) {
                    decided(known.decision());
                }
                return;
            }
            if (!known.isRegistered(node, start)) {
                apply(new GroupCommand.Register(group, node, start, reported));
                return;
            }
            if (lease != null && promises.beat(known, node, leaseTerm, leaseClockNs())) {
                lease.confirm(beats, SELF);
            }
            if (known.version() > version) {
                decided(known.decision());
            }
        }

        private void decided(GroupDecision decision) {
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
