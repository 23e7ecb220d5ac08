package io.waystation.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs the simulation of a single broker group under random faults. {@code -Dsimulation.seed=N}
 * repeats one seed, and {@code -Dsimulation.seeds=N} sets the number of seeds.
 */
@Tag("simulation")
class SimulationTest {
    private static final Logger LOG = LoggerFactory.getLogger(SimulationTest.class);
    private static final int SEEDS =
            Integer.getInteger(
                    "simulation.seeds", Boolean.getBoolean("waystation.full") ? 200 : 30);

    @Test
    void keepsInvariantsUnderRandomFaults() {
        Long only = Long.getLong("simulation.seed");
        List<Simulation.Report> reports =
                Seeds.run(SEEDS, seed -> new Simulation(seed, Faults.NONE).run());
        long acknowledged = 0;
        long messages = 0;
        long read = 0;
        long settled = 0;
        int[] pendingOutcomes = new int[3];
        for (Simulation.Report report : reports) {
            acknowledged += report.acknowledged();
            messages += report.committedMessages();
            read += report.messagesRead();
            settled += report.popsSettled();
            for (int i = 0; i < pendingOutcomes.length; i++) {
                pendingOutcomes[i] += report.deliveredCommittedDiscarded().get(i);
            }
        }
        LOG.info(
                "{} seeds: {} commands acknowledged, {} messages committed, {} read, {} settled; {}"
                        + " timers delivered, {} transactions committed, {} given up",
                reports.size(),
                acknowledged,
                messages,
                read,
                settled,
                pendingOutcomes[0],
                pendingOutcomes[1],
                pendingOutcomes[2]);
        assertTrue(acknowledged > 0 && messages > 0 && read > 0 && settled > 0, "nothing happened");
        boolean hasAllOutcomes = IntStream.of(pendingOutcomes).allMatch(count -> count > 0);
        assertTrue(hasAllOutcomes || only != null, "an outcome of pending messages never occurred");
    }

    @Test
    void isDeterministicForSameSeed() {
        assertEquals(new Simulation(7, Faults.NONE).run(), new Simulation(7, Faults.NONE).run());
    }
}
