package io.waystation.management.monitoring.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.internal.call.PreviousRelease;
import io.waystation.internal.call.ReplicaCalls.ZoneCount;
import io.waystation.internal.call.ReplicaCalls.ZoneCounts;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.messaging.ZoneTraffic;
import io.waystation.management.messaging.ZoneTraffic.Share;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

final class MeasurementsTest {

    private static ReplicaFacts report(String node, String role, long appended) {
        return new ReplicaFacts(
                node + ":10911",
                PreviousRelease.status(
                        Map.of(
                                "putTps",
                                        role.equals("master")
                                                ? "12.50 3.00 1.00"
                                                : "0.00 0.00 0.00",
                                "getTransferredTps", "2.00 0.00 0.00",
                                "commitLogDiskRatio", "0.25",
                                "waystation.heapRatio", "0.5",
                                "waystation.latencyMs", "1.5",
                                "waystation.node", node,
                                "waystation.role", role,
                                "waystation.term", "7",
                                "waystation.appended", Long.toString(appended))));
    }

    @Test
    void aGapInTheLogIsNeitherLagNorGrowth() {
        Measurements measurements = new Measurements();
        ReplicaFacts slave = report("n1", "slave", 900);
        var _ = measurements.sample(0, Map.of("g1", List.of(report("n2", "master", 900))));
        ReplicaFacts master =
                new ReplicaFacts(
                        "n2:10911",
                        PreviousRelease.status(
                                Map.of(
                                        "waystation.node",
                                        "n2",
                                        "waystation.role",
                                        "master",
                                        "waystation.term",
                                        "8",
                                        "waystation.appended",
                                        "1001000",
                                        "waystation.holes",
                                        "1000000")));

        Map<Series, Double> values =
                measurements.sample(10_000, Map.of("g1", List.of(slave, master)));
        assertEquals(100.0, values.get(new Series(Measure.LAG, "g1@n1")));
        assertEquals(10.0, values.get(new Series(Measure.BYTES_IN, "g1")));
    }

    @Test
    void theTrafficOfAFailedMasterIsUnknownForTwoSamples() {
        Measurements measurements = new Measurements();
        Series sent = new Series(Measure.MESSAGES_IN, "g1");
        ReplicaFacts slave = report("n2", "slave", 900);
        Map<String, List<ReplicaFacts>> healthy =
                Map.of("g1", List.of(report("n1", "master", 900), slave));
        Map<String, List<ReplicaFacts>> failed =
                Map.of("g1", List.of(new ReplicaFacts("n1:10911", BrokerStatus.NONE), slave));

        assertEquals(12.5, measurements.sample(0, healthy).get(sent));
        assertEquals(
                Set.of(new Series(Measure.DISK, "n2"), new Series(Measure.HEAP, "n2")),
                measurements.sample(10_000, failed).keySet());
        assertFalse(measurements.sample(20_000, failed).containsKey(sent));
        assertEquals(0.0, measurements.sample(30_000, failed).get(sent));
    }

    @Test
    void countsZoneLocalTraffic() {
        assertEquals(
                List.of(
                        new ZoneTraffic("t", "east", new Share(9, 10), new Share(0, 3)),
                        new ZoneTraffic("t", "west", new Share(0, 4), Share.NONE)),
                ZoneTraffic.of(
                        List.of(
                                new ZoneCounts("East", List.of(new ZoneCount("t", "east", 9, 0))),
                                new ZoneCounts(
                                        "north",
                                        List.of(
                                                new ZoneCount("t", "east", 1, 3),
                                                new ZoneCount("t", "west", 4, 0))))));
        assertEquals(99, new Share(999, 1_000).percent());
    }

    @Test
    void derivesSeriesFromReplicaReports() {
        Measurements measurements = new Measurements();
        ReplicaFacts unreachable = new ReplicaFacts("n3:10911", BrokerStatus.NONE);
        Map<Series, Double> first =
                measurements.sample(
                        0,
                        Map.of(
                                "g1",
                                List.of(
                                        report("n1", "slave", 700),
                                        report("n2", "master", 900),
                                        unreachable)));
        assertEquals(
                Map.of(
                        new Series(Measure.MESSAGES_IN, "g1"), 12.5,
                        new Series(Measure.MESSAGES_OUT, "g1"), 4.0,
                        new Series(Measure.LATENCY, "g1"), 1.5,
                        new Series(Measure.LAG, "g1@n1"), 200.0,
                        new Series(Measure.DISK, "n1"), 25.0,
                        new Series(Measure.DISK, "n2"), 25.0,
                        new Series(Measure.HEAP, "n1"), 50.0,
                        new Series(Measure.HEAP, "n2"), 50.0),
                first);
        Map<Series, Double> second =
                measurements.sample(10_000, Map.of("g1", List.of(report("n2", "master", 2_900))));
        assertEquals(200.0, second.get(new Series(Measure.BYTES_IN, "g1")));
    }
}
