package io.waystation.replication.masterslave;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LagTrackerTest {
    private final LagTracker tracker = new LagTracker(100);

    @Test
    void indexBecomesDueAfterLagLimit() {
        tracker.sample(0, 10);
        tracker.sample(50, 20);
        tracker.sample(99, 30);
        assertEquals(0, tracker.dueIndex());
        tracker.sample(100, 30);
        assertEquals(10, tracker.dueIndex());
        tracker.sample(150, 30);
        assertEquals(20, tracker.dueIndex());
        assertEquals(30, tracker.lastSampledIndex());
    }

    @Test
    void idleLogBecomesDueUpToItsEnd() {
        tracker.sample(0, 10);
        for (int time = 10; time < 500; time += 10) {
            tracker.sample(time, 10);
        }
        assertEquals(10, tracker.dueIndex());
    }
}
