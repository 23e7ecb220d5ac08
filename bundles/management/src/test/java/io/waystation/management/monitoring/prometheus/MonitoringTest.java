package io.waystation.management.monitoring.prometheus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.call.PreviousRelease;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.monitoring.metrics.Series;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class MonitoringTest {
    private static final long NOW_MS = 1_000_000;

    private boolean areRolesRunning = true;
    private List<Alarm> alarms = List.of();
    private final Monitoring monitoring =
            new Monitoring(
                    "n2",
                    () -> areRolesRunning,
                    List::of,
                    InstantSource.fixed(Instant.ofEpochMilli(NOW_MS)));

    @AfterEach
    void close() {
        monitoring.close();
    }

    @Test
    void isReadyOnlyWhileInSyncWithAMaster() {
        assertNotReady("No broker group");
        sample(NOW_MS, "g", "slave", "n1,n2");
        assertNotReady("no master");
        sample(NOW_MS, "g", "master", "n1");
        assertNotReady("not in sync");
        sample(NOW_MS - 61_000, "g", "master", "n1,n2");
        assertNotReady("No broker group");
        sample(NOW_MS, "g", "master", "n1,n2");
        assertEquals(Optional.empty(), monitoring.notReadyReason());
        areRolesRunning = false;
        assertNotReady("role");
        monitoring.watchNode(() -> true, () -> 3);
        assertNotReady("stopping");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISK_STALLED", "THREAD_STALLED"})
    void isNotReadyWhileItsOwnNodeHasStalled(String alarm) {
        for (String node : List.of("n1", "n2")) {
            alarms = List.of(Alarm.from(new Alarm.Cause("NODE", node, alarm), 0, NOW_MS, ""));
            sample(NOW_MS, "g", "master", "n1,n2");
            assertEquals(
                    node.equals("n2"),
                    monitoring.notReadyReason().orElse("").endsWith("has stalled"));
        }
    }

    @Test
    void exportsItsOwnReplicaAndForgetsDeletedGroups() {
        sample(NOW_MS, "deleted", "master", "n1");
        assertTrue(monitoring.scrape().contains("\"deleted\""));
        sample(NOW_MS, "g", "master", "n1");

        String text = monitoring.scrape();

        assertFalse(text.contains("\"deleted\""));
"""
waystation_messages_in_total{broker_group="g"} 70.0
waystation_repeats_total{broker_group="g"} 49.0
waystation_replication_lag_bytes{broker_group="g"} 30.0
waystation_group_in_sync_replicas{broker_group="g"} 1.0
waystation_send_latency_seconds_bucket{broker_group="g",le="0.001"} 2
waystation_send_latency_seconds_bucket{broker_group="g",le="+Inf"} 3
waystation_send_latency_seconds_sum{broker_group="g"} 0.5
waystation_consumer_lag_messages{consumer_group="billing"} 5.0
"""
                .lines()
                .forEach(line -> assertTrue(text.contains(line + "\n"), line + " in " + text));
    }

    private void assertNotReady(String reason) {
        assertTrue(monitoring.notReadyReason().orElseThrow().contains(reason));
    }

    private void sample(long timeMs, String group, String roleOfN1, String inSync) {
        Map<String, List<ReplicaFacts>> facts =
                Map.of(
                        group,
                        List.of(
                                replica("n2", "slave", inSync, "70"),
                                replica("n1", roleOfN1, inSync, "100")));
        monitoring.update(
                new Monitoring.Sample(
                        timeMs,
                        GroupReader.standalone(facts),
                        facts,
                        Map.of(new Series(Measure.BACKLOG, "billing"), 5.0),
                        0,
                        alarms));
    }

    private static ReplicaFacts replica(String node, String role, String inSync, String count) {
        return new ReplicaFacts(
                node,
                PreviousRelease.status(
                        Map.of(
                                "waystation.node",
                                node,
                                "waystation.role",
                                role,
                                "waystation.inSync",
                                inSync,
                                "waystation.appended",
                                count,
                                "msgPutTotalTodayNow",
                                count,
                                "waystation.repeats",
                                "49",
                                "waystation.sendLatencyUs",
                                "500000 1000 2 Infinity 1")));
    }
}
