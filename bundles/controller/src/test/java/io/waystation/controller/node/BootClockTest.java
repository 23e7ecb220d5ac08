package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.env.NodeClock;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Tests the clock that keeps running while the machine is suspended. */
class BootClockTest {
    private static final long DRIFT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    @Test
    void tracksMonotonicClockWhileMachineRuns() {
        NodeClock clock = new ThreadEnvironment((name, failure) -> {}).clock();
        LongSupplier bootNs = BootClock.of(clock);
        long beforeStartNs = clock.monotonicNs();
        long startBootNs = bootNs.getAsLong();
        long startNs = clock.monotonicNs();
        long lastNs = startBootNs;
        while (clock.monotonicNs() - startNs < TimeUnit.MILLISECONDS.toNanos(20)) {
            long nowNs = bootNs.getAsLong();
            assertTrue(nowNs >= lastNs, "went back");
            lastNs = nowNs;
        }
        long endNs = clock.monotonicNs();
        long elapsedNs = bootNs.getAsLong() - startBootNs;
        long minNs = endNs - startNs - DRIFT_NS_MAX;
        long maxNs = clock.monotonicNs() - beforeStartNs + DRIFT_NS_MAX;
        assertTrue(
                elapsedNs > minNs && elapsedNs < maxNs,
                elapsedNs + " ns, not " + minNs + " to " + maxNs);
    }
}
