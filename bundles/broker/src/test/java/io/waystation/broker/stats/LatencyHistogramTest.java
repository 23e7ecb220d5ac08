package io.waystation.broker.stats;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
    @Test
    void upperBoundsAreInclusive() {
        LatencyHistogram histogram = new LatencyHistogram();
        for (long us : new long[] {0, 250, 251, 4_000_000}) {
            histogram.record(us * 1_000);
        }

        assertTrue(
                histogram.encode().matches("4000501 250 2 500 1( \\d+ 0)+ Infinity 1"),
                histogram.encode());
    }
}
