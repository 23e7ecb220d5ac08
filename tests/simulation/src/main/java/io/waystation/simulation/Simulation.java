package io.waystation.simulation;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.pop.PopExpired;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedClock;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.replication.DelayedStrategy;
import io.waystation.simulation.store.SeededDiskBehaviour;
import io.waystation.simulation.store.SimulatedStores;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A deterministic, seeded simulation of one broker group that crashes or stops at random times and
 * restarts. The group's state is checked whenever it is quiescent, and again after a final crash.
 */
public final class Simulation {
    private static final Path DIRECTORY = Path.of("group-a");
    private static final long MS = 1_000_000;
    private static final long STEP_NS = 10 * MS;
    private static final long QUIESCENCE_TIMEOUT_NS = 20_000 * MS;
    private static final long LATE_MS_MAX = 1_000;
    private static final int PAUSE_MAX_NS = 1_500_000;
    private static final int COMMANDS_PER_INCARNATION_MAX = 400;

    private final Faults faults;
    private final EventLoop loop = new EventLoop();
    private final SimulatedClock clock = new SimulatedClock(loop);
    private final RandomGenerator random;
    private final SplittableRandom seeds;
    private final Oracle oracle = new Oracle();
    private final ReplyTracker replies = new ReplyTracker();
    private final Readers readers;
    private final Workload workload;
    private final PopLedger ledger = new PopLedger(oracle, clock);
    private final PopConsumers pops;
    private final SimulatedStores stores;
    private final SimulatedOtherMaster otherMaster;
    private Incarnation incarnation;
    private DelayedStrategy strategy;
    private DelayedStrategy.FaultRates faultRates = DelayedStrategy.FaultRates.FAULTY;
    private int incarnationCount;

    /**
     * The statistics of a simulation run. Tests use them to confirm that the run exercised the
     * intended code paths.
     */
    public record Report(
            int incarnations,
            int acknowledged,
            long committedMessages,
            long messagesRead,
            int popsSettled,
            List<Integer> deliveredCommittedDiscarded,
            Map<Refusal.Reason, Integer> refusals) {}

    /**
     * Creates a simulation.
     *
     * @param faults the deliberate bugs that the checkers should detect
     */
    public Simulation(long seed, Faults faults) {
        this.faults = faults;
        seeds = new SplittableRandom(seed);
        random = seeds.split();
        readers = new Readers(oracle, seeds.split());
        workload = new Workload(oracle, replies, clock, seeds.split());
        pops = new PopConsumers(oracle, replies, ledger, seeds.split());
        otherMaster = new SimulatedOtherMaster(oracle, seeds.split());
        stores =
                new SimulatedStores(
                        new SeededDiskBehaviour(loop, seeds.split()),
                        faults.checksApplied() ? oracle::checkApplied : (index, record) -> {});
        strategy = newStrategy();
        incarnation = newIncarnation();
    }

    /**
     * Runs the simulation and returns its statistics.
     *
     * @throws Violation if a checker detects a broken invariant
     */
    public Report run() {
        int restarts = 2 + random.nextInt(4);
        for (int left = restarts; left > 0; left--) {
            runWorkload(random.nextInt(COMMANDS_PER_INCARNATION_MAX));
            if (random.nextInt(3) == 0) {
                quiesceAndCheck();
            }
            if (random.nextInt(3) == 0) {
                stopAndStart();
            } else {
                crashAndStart();
            }
        }
        runWorkload(random.nextInt(COMMANDS_PER_INCARNATION_MAX));
        quiesceAndCheck();
        faultRates = DelayedStrategy.FaultRates.STABLE;
        crashAndStart();
        quiesceAndCheck();
        pops.drain(incarnation, loop, Workload.TOPICS);
        quiesceAndCheck();
        return new Report(
                incarnationCount,
                replies.acknowledged(),
                oracle.messages().size(),
                readers.messagesRead(),
                ledger.timesSettled(),
                oracle.pending().counts(),
                replies.refusals());
    }

    private void runWorkload(int commands) {
        int burst = 0;
        for (int left = commands; left > 0; left--) {
            burst = burst > 0 ? burst - 1 : random.nextInt(10) == 0 ? random.nextInt(40) : 0;
            if (burst == 0) {
                loop.runUntil(loop.nowNs() + random.nextInt(PAUSE_MAX_NS));
            }
            if (random.nextInt(3) == 0) {
                pops.submitCommand(incarnation, workload.topic());
            } else {
                workload.submitCommand(incarnation.engine(), SendProbe::checkCommitted);
            }
            readers.readRandomly(incarnation.engine().view());
            if (random.nextInt(50) == 0) {
                clock.jump(random.nextInt(10_000) - 5_000);
            }
            if (random.nextInt(200) == 0) {
                incarnation.detach();
                incarnation.attach(faults.around(strategy, incarnation.store()));
            }
        }
    }

    /**
     * Waits until nothing is in flight, then compares the group's state with a replay of the log.
     */
    private void quiesceAndCheck() {
        long limit = loop.nowNs() + QUIESCENCE_TIMEOUT_NS;
        do {
            loop.runUntil(loop.nowNs() + STEP_NS);
            if (loop.nowNs() > limit) {
                replies.checkAllReplied();
                throw new Violation(Rule.GROUP_LIVES, "the group does not come to rest");
            }
        } while (!isQuiescent());
        ObservedGroupState replayed = Replay.of(oracle.log(), oracle.queues().keySet());
        ObservedGroupState.of(incarnation, oracle.queues().keySet()).checkSameAs(replayed);
        oracle.checkQueues(incarnation.store());
    }

    private boolean isQuiescent() {
        return replies.isEmpty()
                && incarnation.engine().replica().isMaster()
                && !oracle.pending().isOverdue(clock.wallMs() - LATE_MS_MAX)
                && incarnation.store().appliedIndex() == oracle.log().lastIndex()
                && incarnation.store().log().bounds().lastIndex() == oracle.log().lastIndex();
    }

    private void crashAndStart() {
        incarnation.crash();
        strategy.crash();
        replies.crash();
        pops.crash();
        stores.crash(DIRECTORY, random);
        strategy = newStrategy();
        incarnation = newIncarnation();
    }

    private void stopAndStart() {
        incarnation.stop();
        long limit = loop.nowNs() + QUIESCENCE_TIMEOUT_NS;
        while (!incarnation.isStopped()) {
            loop.runUntil(loop.nowNs() + STEP_NS);
            Violation.unless(loop.nowNs() < limit, Rule.GROUP_LIVES, "the group does not stop");
        }
        incarnation.close();
        replies.checkAllReplied();
        strategy.crash();
        strategy = newStrategy();
        incarnation = newIncarnation();
    }

    private DelayedStrategy newStrategy() {
        return new DelayedStrategy(
                loop,
                seeds.split(),
                oracle.log(),
                otherMaster,
                faultRates,
                ledger::discardUnlogged);
    }

    private Incarnation newIncarnation() {
        incarnationCount++;
        SimulatedEnvironment environment = new SimulatedEnvironment(loop, clock, seeds.split());
        Incarnation started =
                new Incarnation(
                        environment,
                        faults.around(stores.open(Incarnation.GROUP, DIRECTORY)),
                        faults.around(new PopListener()));
        started.attach(faults.around(strategy, started.store()));
        return started;
    }

    /** Forwards broker group events to the simulated POP consumers and to the {@link PopLedger}. */
    private final class PopListener implements Incarnation.Listener {
        @Override
        public void onMaster() {
            ledger.onNewMaster();
        }

        @Override
        public void onPopExpired(Incarnation source, PopExpired expired) {
            pops.expired(source, expired);
        }
    }
}
