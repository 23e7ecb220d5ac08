package io.waystation.simulation;

import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Verdict;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.lease.MasterLease;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.controller.protocol.Message.ReplicaResponse;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.simulation.ClusterSimulation.OperatorActions;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.controller.LeaseRule;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.Reach;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Injects deliberate bugs into the replication strategy and the controller, and verifies that the
 * invariant checks detect them.
 */
class ClusterPlantedFaultTest {
    /**
     * The maximum number of seeds to try. Some bugs appear in only one of 200 seeds, and unrelated
     * code changes can alter which seeds those are, so the limit has a wide margin.
     */
    private static final int SEEDS_MAX = 2_000;

    private static final int MIN_IN_SYNC = 2;
    private static final Set<NodeId> VOTERS =
            Set.of(new NodeId("voter-1"), new NodeId("voter-2"), new NodeId("voter-3"));

    /** Field offsets in a replication message. */
    private static final int KIND_AT = 1;

    private static final int BODY_AT = 18;
    private static final byte PROBE = 2;
    private static final int EXTRA_TRUNCATED_FRAMES = 5;

    @Test
    void detectsCommitByMinimumInsteadOfEntireInSyncSet() {
        assertDetects(
                Set.of(Rule.ELECTABLE_HAS_ALL),
                alteringDecisions((decision, context) -> smallest(decision, context.node())));
    }

    private static GroupDecision smallest(GroupDecision decision, NodeId node) {
        Set<NodeId> few = new TreeSet<>(Set.of(node));
        decision.inSync().stream()
                .filter(other -> !other.equals(node))
                .limit(MIN_IN_SYNC - 1)
                .forEach(few::add);
        return decision.isMaster(node) ? with(decision, decision.version(), few) : decision;
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void detectsUseOfUnconfirmedInSyncSet() {
        assertDetects(
                Set.of(Rule.ELECTABLE_HAS_ALL, Rule.COMMITTED_NEVER_CHANGES),
                proxyingMastership((real, context) -> new UnconfirmedInSyncMastership(real)));
    }

    /**
     * A deliberately faulty {@link Mastership} that applies an in-sync set change before the
     * controller has confirmed it.
     */
    private static final class UnconfirmedInSyncMastership extends ProxyMastership {
        private Consumer<GroupDecision> replica = decision -> {};

        UnconfirmedInSyncMastership(Mastership real) {
            super(real);
        }

        @Override
        public void join(LogEnd end, Consumer<GroupDecision> decisions) {
            replica = decisions;
            super.join(end, decisions);
        }

        @Override
        public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
            super.alterInSync(expected, inSync);
            replica.accept(with(expected, expected.version() + 1, inSync));
        }
    }

    @Test
    void detectsLeaseCountedFromResponse() {
        assertDetects(
                Set.of(Rule.LEASE_IS_EXCLUSIVE),
                new ClusterFaults() {
                    @Override
                    public LeaseRule leases() {
                        return new LeaseFromResponse();
                    }
                });
    }

    /**
     * A faulty lease rule that starts the lease when a majority has confirmed a heartbeat. The
     * correct rule starts it when the heartbeat was sent.
     */
    private static final class LeaseFromResponse implements LeaseRule {
        private final Map<Long, Set<NodeId>> confirmed = new HashMap<>();
        private MasterLease lease = new MasterLease(LeaseTimes.DEFAULT, VOTERS);
        private Term leaseTerm = Term.NONE;

        @Override
        public void onHeartbeatResponse(NodeId voter, HeartbeatResponse response, Moment now) {
            for (ReplicaResponse answer : response.replicas()) {
                if (answer.confirmedTerm() != null) {
                    confirmed(answer.confirmedTerm(), response.number(), voter, now);
                }
            }
        }

        private void confirmed(Term term, long heartbeat, NodeId voter, Moment now) {
            if (!term.equals(leaseTerm)) {
                lease = new MasterLease(LeaseTimes.DEFAULT, VOTERS);
                leaseTerm = term;
                confirmed.clear();
            }
            Set<NodeId> voters = confirmed.computeIfAbsent(heartbeat, key -> new HashSet<>());
            voters.add(voter);
            if (voters.size() > VOTERS.size() / 2) {
                lease.recordHeartbeat(heartbeat, now, Long.MAX_VALUE);
                voters.forEach(each -> lease.confirm(heartbeat, each, 0));
            }
        }

        @Override
        public long untilNs(Mastership real, Term term, Moment now) {
            return term.equals(leaseTerm) ? lease.untilNs(now) : Long.MIN_VALUE;
        }
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void detectsControllerAcceptingStaleTerm() {
        assertDetects(
                Set.of(Rule.ELECTABLE_HAS_ALL, Rule.COMMITTED_NEVER_CHANGES),
                new ClusterFaults() {
                    @Override
                    public ControllerState.Outcome apply(
                            ControllerState state, ControllerCommand command) {
                        ControllerState.Outcome real = state.apply(command);
                        boolean isStale =
                                real.verdict() == Verdict.NOT_MASTER
                                        || real.verdict() == Verdict.STALE_VERSION;
                        GroupRecord group = state.group(Incarnation.GROUP);
                        return group != null && isStale && command instanceof AlterInSync alter
                                ? acceptInSync(state, group, alter.inSync())
                                : real;
                    }
                });
    }

    private static ControllerState.Outcome acceptInSync(
            ControllerState state, GroupRecord group, Set<NodeId> inSync) {
        Map<GroupName, GroupRecord> groups = new TreeMap<>(state.groups());
        groups.put(
                group.group(),
                new GroupRecord(
                        group.group(),
                        group.members(),
                        group.version() + 1,
                        group.term(),
                        group.master(),
                        group.phase(),
                        inSync,
                        group.leftInDoubt(),
                        group.registrations(),
                        group.uncleanCandidate(),
                        group.options(),
                        group.strategyEpoch(),
                        group.reservedPositions()));
        return new ControllerState.Outcome(
                Verdict.CONFIRMED,
                new ControllerState(
                        groups,
                        state.configuration(),
                        state.keyValues(),
                        state.voters(),
                        state.elections()));
    }

    @Test
    void detectsReplicaIgnoringConfiguration() {
        assertDetects(
                Set.of(Rule.ENOUGH_COPIES),
                alteringDecisions((decision, context) -> withoutOptions(decision)));
    }

    @Test
    void detectsMasterCountingReplicasInsteadOfZones() {
        assertDetects(
                Set.of(Rule.ENOUGH_ZONES),
                alteringDecisions((decision, context) -> withZonePerNode(decision)),
                (seed, faults) -> sync(seed, faults).inTwoZones());
    }

    private static GroupDecision withZonePerNode(GroupDecision decision) {
        Map<String, String> options = new TreeMap<>(decision.options());
        options.replaceAll((name, value) -> name.startsWith(ZonePolicy.ZONE_PREFIX) ? name : value);
        return new GroupDecision(
                decision.group(),
                decision.version(),
                decision.term(),
                decision.master(),
                decision.inSync(),
                decision.members(),
                options,
                decision.era(),
                decision.reach());
    }

    @Test
    void detectsMasterIgnoringStrategyChange() {
        assertDetects(
                Set.of(Rule.ACKNOWLEDGED_IS_COMMITTED),
                alteringDecisions((decision, context) -> withoutOptions(decision)),
                (seed, faults) ->
                        new ClusterSimulation(
                                seed,
                                new AsyncStrategy(),
                                OperatorActions.CHANGE_STRATEGY,
                                GroupOptions.DEFAULT,
                                faults));
    }

    @Test
    void detectsReuseOfLostMessagesOffsets() {
        assertDetects(
                Set.of(Rule.OFFSETS_ARE_DENSE),
                alteringDecisions((decision, context) -> withoutPositionLimit(decision)),
                ClusterSimulationTest::unclean);
    }

    @Test
    void detectsControllerAcceptingStaleRevision() {
        assertDetects(
                Set.of(Rule.OPERATORS_ARE_TOLD),
                new ClusterFaults() {
                    @Override
                    public ControllerState.Outcome apply(
                            ControllerState state, ControllerCommand command) {
                        return state.apply(
                                command instanceof ReplaceConfiguration replace
                                        ? new ReplaceConfiguration(
                                                replace.requestId(),
                                                replace.author(),
                                                replace.timeMs(),
                                                state.configuration().revision(),
                                                replace.rollsBackTo(),
                                                replace.values())
                                        : command);
                    }
                });
    }

    @Test
    void detectsTruncationOfCommittedFrames() {
        assertDetects(
                Set.of(Rule.CUT_IS_UNCOMMITTED),
                replicas((real, context) ->
                        new ProxyReplica(real, context) {
                            @Override
                            public void receive(NodeId from, ByteBuffer message) {
                                long index =
                                        message.get(KIND_AT) == PROBE
                                                ? message.getLong(BODY_AT)
                                                : 0;
                                if (index > EXTRA_TRUNCATED_FRAMES) {
                                    message.putLong(BODY_AT, index - EXTRA_TRUNCATED_FRAMES);
                                }
                                super.receive(from, message);
                            }
                        }));
    }

    @Test
    void detectsJournalReplayedAsCommitted() {
        assertDetects(
                Set.of(Rule.ONE_MASTER_PER_TERM),
                replicas((real, context) ->
                        new ProxyReplica(real, context) {
                            @Override
                            public void start() {
                                long last = context.log().bounds().lastIndex();
                                context.listener().onCommitted(last);
                                super.start();
                            }
                        }));
    }

    private static GroupDecision with(GroupDecision decision, long version, Set<NodeId> inSync) {
        return new GroupDecision(
                decision.group(),
                version,
                decision.term(),
                decision.master(),
                inSync,
                decision.members(),
                decision.options(),
                decision.era(),
                decision.reach());
    }

    private static GroupDecision withoutPositionLimit(GroupDecision decision) {
        return new GroupDecision(
                decision.group(),
                decision.version(),
                decision.term(),
                decision.master(),
                decision.inSync(),
                decision.members(),
                decision.options(),
                decision.era(),
                Reach.ANY);
    }

    private static GroupDecision withoutOptions(GroupDecision decision) {
        return new GroupDecision(
                decision.group(),
                decision.version(),
                decision.term(),
                decision.master(),
                decision.inSync(),
                decision.members());
    }

    /**
     * Returns an injected bug that alters the controller's decisions before the replicas receive
     * them.
     */
    private static ClusterFaults alteringDecisions(
            BiFunction<GroupDecision, ReplicaContext, GroupDecision> change) {
        return proxyingMastership((real, context) ->
                new ProxyMastership(real) {
                    @Override
                    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
                        super.join(
                                end, decision -> decisions.accept(change.apply(decision, context)));
                    }
                });
    }

    private static ClusterFaults proxyingMastership(
            BiFunction<Mastership, ReplicaContext, Mastership> proxy) {
        return new ClusterFaults() {
            @Override
            public ReplicationStrategy around(ReplicationStrategy real) {
                return ProxyReplica.withMastership(real, proxy);
            }
        };
    }

    private static ClusterFaults replicas(BiFunction<Replica, ReplicaContext, Replica> proxy) {
        return new ClusterFaults() {
            @Override
            public ReplicationStrategy around(ReplicationStrategy real) {
                return ProxyReplica.strategy(real, proxy);
            }
        };
    }

    /**
     * Asserts that the simulation reports a violation of one of the given rules for at least one of
     * the first {@code SEEDS_MAX} seeds.
     */
    private static void assertDetects(Set<Rule> rules, ClusterFaults faults) {
        assertDetects(rules, faults, ClusterPlantedFaultTest::sync);
    }

    private static ClusterSimulation sync(long seed, ClusterFaults broken) {
        return new ClusterSimulation(
                seed, new SyncStrategy(), OperatorActions.NONE, GroupOptions.DEFAULT, broken);
    }

    private static void assertDetects(
            Set<Rule> rules,
            ClusterFaults faults,
            BiFunction<Long, ClusterFaults, ClusterSimulation> simulation) {
        Map<Long, Rule> found = new TreeMap<>();
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            try {
                var _ = simulation.apply(seed, faults).run();
            } catch (Violation violation) {
                if (rules.contains(violation.rule())) {
                    return;
                }
                found.put(seed, violation.rule());
            }
        }
        fail("not found in " + SEEDS_MAX + " seeds; found was " + found);
    }
}
