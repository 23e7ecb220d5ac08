package io.waystation.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.simulation.ClusterSimulation.OperatorActions;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.LongFunction;

/**
 * Runs three-node groups under random faults. {@code -Dsimulation.seed=N} repeats one seed, and
 * {@code -Dsimulation.seeds=N} sets the number of seeds.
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
    void keepsGuaranteesAcrossStrategyChanges() {
        List<ClusterSimulation.Report> reports =
                runAll("sync and async", SEEDS, ClusterSimulationTest::changing);
        assertTrue(
                Long.getLong("simulation.seed") != null
                        || reports.stream().anyMatch(report -> report.lostToQuarantine() > 0),
                "no failover lost a message: the faults are too mild");
    }

    @Test
    void uncleanElectionStaysWithinLossEstimateAndReusesNoOffset() {
        List<ClusterSimulation.Report> reports =
                runAll("unclean elections", SEEDS / 5, ClusterSimulationTest::unclean);
        assertTrue(
                Long.getLong("simulation.seed") != null
                        || reports.stream().anyMatch(report -> report.lostToUncleanElections() > 0),
                "no election lost a message");
    }

    @Test
    void isDeterministicForSameSeed() {
        assertEquals(sync(7).run(), sync(7).run());
    }

    /**
     * Creates a simulation that uses the sync strategy. With an even seed, the group keeps
     * accepting writes when fewer than {@code minInSync} replicas are in sync.
     */
    private static ClusterSimulation sync(long seed) {
        return new ClusterSimulation(
                seed,
                new SyncStrategy(),
                OperatorActions.NONE,
                seed % 2 == 0 ? DEGRADE : GroupOptions.DEFAULT,
                ClusterFaults.NONE);
    }

    /**
     * Creates a simulation in which operators switch between sync and async. With an even seed, the
     * group starts with sync.
     */
    private static ClusterSimulation changing(long seed) {
        return new ClusterSimulation(
                seed,
                seed % 2 == 0 ? new SyncStrategy() : new AsyncStrategy(),
                OperatorActions.CHANGE_STRATEGY,
                GroupOptions.DEFAULT,
                ClusterFaults.NONE);
    }

    /** Creates a simulation with unclean elections, under sync or async depending on the seed. */
    static ClusterSimulation unclean(long seed) {
        return unclean(seed, ClusterFaults.NONE);
    }

    static ClusterSimulation unclean(long seed, ClusterFaults faults) {
        return new ClusterSimulation(
                seed,
                seed % 2 == 0 ? new SyncStrategy() : new AsyncStrategy(),
                OperatorActions.ELECT_UNCLEAN,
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
                reports.stream().mapToLong(ClusterSimulation.Report::inSyncChanges).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::revisions).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::voterSetVersions).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::lostToQuarantine).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::uncleanElections).sum(),
                reports.stream().mapToLong(ClusterSimulation.Report::lostToUncleanElections).sum());
        return reports;
    }
}
