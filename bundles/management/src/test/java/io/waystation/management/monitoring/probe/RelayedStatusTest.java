package io.waystation.management.monitoring.probe;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.status.Latencies;
import io.waystation.internal.status.RateLimitCounts;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

final class RelayedStatusTest {
    @Test
    void aStatusSurvivesTheJsonOfANodeCall() throws IOException {
        Latencies latencies =
                new Latencies(9, List.of(new Latencies.Bucket(Double.POSITIVE_INFINITY, 1)));
        ReplicaStatistics statistics =
                new ReplicaStatistics(
                        1,
                        2,
                        3,
                        4,
                        5,
                        6,
                        7,
                        8,
                        9,
                        latencies,
                        Map.of("limit", new RateLimitCounts(1, 2, true)));
        BrokerStatus status =
                new BrokerStatus(
                        "n1",
                        "east",
                        "sync",
                        2,
                        "master",
                        new Term(7),
                        "n1",
                        List.of("n1"),
                        1,
                        2,
                        3,
                        statistics,
                        List.of(new ReplicaAlarm("DISK_FULL", "", 1, "The disk is full")));

        for (BrokerStatus sent : List.of(status, BrokerStatus.NONE)) {
            byte[] json = LENIENT.writeValueAsBytes(LENIENT.valueToTree(sent));
            assertEquals(sent, LENIENT.convertValue(LENIENT.readTree(json), BrokerStatus.class));
        }
    }
}
