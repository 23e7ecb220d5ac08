package io.waystation.broker.group.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class WriteProgressTest {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(WriteProgress.TIMEOUT_S);

    private final WriteProgress progress = new WriteProgress(0);

    @Test
    void anIdleOrAdvancingLogIsWritable() {
        progress.report(0, 100, true, "");
        progress.report(TIMEOUT_NS, 100, true, "");
        assertEquals("", progress.stallReason(TIMEOUT_NS));
        progress.report(2 * TIMEOUT_NS, 200, false, "");
        assertEquals("", progress.stallReason(2 * TIMEOUT_NS));
    }

    @Test
    void reportsWritesThatDoNotCommitUntilOneDoes() {
        progress.report(0, 100, false, "");
        progress.report(TIMEOUT_NS - 1, 100, false, "");
        assertEquals("", progress.stallReason(TIMEOUT_NS - 1));
        assertTrue(progress.stallReason(TIMEOUT_NS).endsWith("do not commit"));

        progress.report(TIMEOUT_NS, 200, false, "");
        assertEquals("", progress.stallReason(TIMEOUT_NS));
    }

    @Test
    void reportsALastingRefusalOfTheStrategy() {
        progress.report(TIMEOUT_NS, 100, true, "too few replicas");
        assertTrue(progress.stallReason(TIMEOUT_NS).endsWith("too few replicas"));
    }

    @Test
    void reportsAThreadThatNoLongerRuns() {
        assertTrue(progress.stallReason(TIMEOUT_NS).endsWith("blocked"));
    }
}
