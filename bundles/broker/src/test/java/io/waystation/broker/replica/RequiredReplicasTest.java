package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.NodeId;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.stream.Collectors;

final class RequiredReplicasTest {
    private static final Map<NodeId, DiskUsage> SLAVES =
            Map.of(
                    new NodeId("full"),
                    new DiskUsage(1_000, 0),
                    new NodeId("roomy"),
                    new DiskUsage(1_000, 500));

    @ParameterizedTest
    @CsvSource({
        "1, 1, a, ''",
        "2, 1, a, roomy",
        "3, 1, a, full roomy",
        "4, 1, a, full roomy",
        "2, 2, a, full",
        "2, 2, b, roomy",
        "1, 3, c, full roomy"
    })
    void givesUpTheFullestSlaveIfTheMinimumsAllowIt(
            int replicasMin, String minZones, String zoneOfRoomy, String expected) {
        ZonePolicy zones =
                ZonePolicy.of(
                        Map.of(
                                "minZones",
                                minZones,
                                "zone.master",
                                "a",
                                "zone.full",
                                "b",
                                "zone.roomy",
                                zoneOfRoomy));
        assertEquals(
                expected,
                new RequiredReplicas(new NodeId("master"), replicasMin, zones)
                        .among(SLAVES).keySet().stream()
                                .map(NodeId::value)
                                .sorted()
                                .collect(Collectors.joining(" ")));
    }
}
