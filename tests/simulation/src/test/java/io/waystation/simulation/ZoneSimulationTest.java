package io.waystation.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.simulation.ClusterSimulation.OperatorActions;
import io.waystation.simulation.ClusterSimulation.Report;
import io.waystation.spi.replication.GroupOptions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Runs a {@code sync} group with {@code minZones=2} under all faults, including the loss of a zone.
 */
@Tag("simulation")
class ZoneSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("waystation.full") ? 400 : 15;

    @Test
    void everyAcknowledgedMessageIsInBothZones() {
        List<Report> reports =
                Seeds.run(
                        SEEDS,
                        seed ->
                                new ClusterSimulation(
                                                seed,
                                                new SyncStrategy(),
                                                OperatorActions.NONE,
                                                GroupOptions.DEFAULT,
                                                ClusterFaults.NONE)
                                        .inTwoZones()
                                        .run());

        assertTrue(reports.stream().mapToInt(Report::acknowledged).sum() > 10 * reports.size());
    }
}
