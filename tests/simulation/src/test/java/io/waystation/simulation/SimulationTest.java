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
 * Runs groups through bad days. {@code -Dsimulation.seed=N} runs one seed again, {@code
 * -Dsimulation.seeds=N} sets how many are run.
 */
@Tag("simulation")
class SimulationTest {
    private static final Logger LOG = LoggerFactory.getLogger(SimulationTest.class);
    private static final int SEEDS =
            Integer.getInteger(
                    "simulation.seeds", Boolean.getBoolean("waystation.full") ? 200 : 30);

    @Test
    void keepsItsPromisesOnBadDays() {
        Long only = Long.getLong("simulation.seed");
        List<Simulation.Report> reports =
                Seeds.run(SEEDS, seed -> new Simulation(seed, Faults.NONE).run());
        long acknowledged = 0;
        long messages = 0;
        long read = 0;
        long settled = 0;
        int[] waited = new int[3];
        for (Simulation.Report report : reports) {
            acknowledged += report.acknowledged();
            messages += report.committedMessages();
            read += report.messagesRead();
            settled += report.popsSettled();
            for (int i = 0; i < waited.length; i++) {
                waited[i] += report.deliveredCommittedGivenUp().get(i);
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
                waited[0],
                waited[1],
                waited[2]);
        assertTrue(acknowledged > 0 && messages > 0 && read > 0 && settled > 0, "nothing happened");
        boolean hasWaited = IntStream.of(waited).allMatch(count -> count > 0);
        assertTrue(hasWaited || only != null, "nothing has waited");
    }

    @Test
    void makesTheSameRunFromTheSameSeed() {
        assertEquals(new Simulation(7, Faults.NONE).run(), new Simulation(7, Faults.NONE).run());
    }
}
