package io.waystation.broker.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.status.Latencies;
import io.waystation.internal.status.Latencies.Bucket;

import org.junit.jupiter.api.Test;

import java.util.List;

class LatencyHistogramTest {
    @Test
    void upperBoundsAreInclusive() {
        LatencyHistogram histogram = new LatencyHistogram();
        for (long us : new long[] {0, 250, 251, 4_000_000}) {
            histogram.record(us * 1_000);
        }

        Latencies latencies = histogram.snapshot();
        assertEquals(4_000_501, latencies.sumUs());
        assertEquals(
                List.of(
                        new Bucket(250, 2),
                        new Bucket(500, 1),
                        new Bucket(Double.POSITIVE_INFINITY, 1)),
                latencies.buckets().stream().filter(bucket -> bucket.count() > 0).toList());
    }
}
