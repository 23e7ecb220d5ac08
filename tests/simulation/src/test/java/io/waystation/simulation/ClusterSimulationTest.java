package io.waystation.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.simulation.ClusterSimulation.Powers;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.LongFunction;

/**
 * Runs groups of three nodes through bad days. {@code -Dsimulation.seed=N} runs one seed again,
 * {@code -Dsimulation.seeds=N} sets how many are run.
 */
@Tag("simulation")
class ClusterSimulationTest {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSimulationTest.class);
    private static final int SEEDS =
            Integer.getInteger(
                    "simulation.seeds", Boolean.getBoolean("waystation.full") ? 200 : 30);
    private static final GroupOptions DEGRADE =
            new GroupOptions(2, BelowMinimum.DEGRADE, GroupOptions.DEFAULT.inSyncLagMs());

    @Test
    void losesNothingThatWasAcknowledgedUnderSync() {
        List<ClusterSimulation.Report> reports = runAll("sync", SEEDS, ClusterSimulationTest::sync);
        assertTrue(
                reports.stream().allMatch(report -> report.lostToQuarantine() == 0),
                "sync acknowledges nothing early");
    }

    @Test
    void keepsWhatEachStrategyPromisesWhileOperatorsChangeIt() {
        List<ClusterSimulation.Report> reports =
                runAll("sync and async", SEEDS, ClusterSimulationTest::changing);
        assertTrue(
                Long.getLong("simulation.seed") != null
                        || reports.stream().anyMatch(report -> report.lostToQuarantine() > 0),
                "no failover has cost anything: the misfortune is too mild to show it");
    }

    @Test
    void anUncleanElectionCostsWhatWasSaidAndUsesNoOffsetTwice() {
        List<ClusterSimulation.Report> reports =
                runAll("unclean elections", SEEDS / 5, ClusterSimulationTest::unclean);
        assertTrue(
                Long.getLong("simulation.seed") != null
                        || reports.stream().anyMatch(report -> report.lostByThem() > 0),
                "no election has cost anything");
    }

    @Test
    void makesTheSameRunFromTheSameSeed() {
        assertEquals(sync(7).run(), sync(7).run());
    }

    /** Every second group goes on alone when it has to. */
    private static ClusterSimulation sync(long seed) {
        return new ClusterSimulation(
                seed,
                new SyncStrategy(),
                Powers.NONE,
                seed % 2 == 0 ? DEGRADE : GroupOptions.DEFAULT,
                ClusterFaults.NONE);
    }

    /** Operators change between sync and async; every second group begins with sync. */
    private static ClusterSimulation changing(long seed) {
        return new ClusterSimulation(
                seed,
                seed % 2 == 0 ? new SyncStrategy() : new AsyncStrategy(),
                Powers.CHANGE_STRATEGY,
                GroupOptions.DEFAULT,
                ClusterFaults.NONE);
    }

    /** Operators go on with a replica that lacks something, under each strategy. */
    static ClusterSimulation unclean(long seed) {
        return unclean(seed, ClusterFaults.NONE);
    }

    static ClusterSimulation unclean(long seed, ClusterFaults faults) {
        return new ClusterSimulation(
                seed,
                seed % 2 == 0 ? new SyncStrategy() : new AsyncStrategy(),
                Powers.ELECT_UNCLEAN,
                DEGRADE,
                faults);
    }

    private static List<ClusterSimulation.Report> runAll(
            String name, int seeds, LongFunction<ClusterSimulation> simulation) {

        List<ClusterSimulation.Report> reports =
                Seeds.run(seeds, seed -> simulation.apply(seed).run());
        LOG.info(
                "{}, {} seeds: {} commands acknowledged, {} messages committed, {} terms, {}"
                        + " versions of the set, {} revisions of the options, {} sets of voters, {}"
                        + " messages in quarantine, {} unclean elections that cost {}",
                name,
                reports.size(),
                reports.stream().mapToLong(ClusterSimulation.Report::acknowledged).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::committedMessages).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::terms).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::changesOfTheSet).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::revisions).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::setsOfVoters).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::lostToQuarantine).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::uncleanElections).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::lostByThem).sum());
        return reports;
    }
}
