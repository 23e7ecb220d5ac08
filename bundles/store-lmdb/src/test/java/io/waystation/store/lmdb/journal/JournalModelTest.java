package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

import java.util.Random;

/**
 * Runs seeded random operations on a journal, including closing and reopening it. After each step,
 * compares the journal with an in-memory list of the expected frames.
 */
final class JournalModelTest {
    private static final int RUNS = 15;
    private static final int STEPS = 200;

    @Test
    void matchesListModel() {
        for (int seed = 0; seed < RUNS; seed++) {
            JournalRun run = new JournalRun(new Random(seed));
            for (int step = 0; step < STEPS; step++) {
                run.step();
                String where = "seed " + seed + ", step " + step;
                assertNull(run.compareAll(), where);
            }
        }
    }
}
