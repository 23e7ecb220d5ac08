package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.Administrator;
import io.waystation.management.Resource;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.alert.ClusterAlarm.State;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class HandlingStoreTest {
    private static final String LEVEL_4 =
            """
            {"silences":[{"id":"1","name":"","of":"n1","untilMs":60000,"user":"ann","comment":"disk"}],\
            "acknowledgements":[{"name":"QUARANTINE","causes":[{"kind":"NODE","of":"n1","subject":"QUARANTINE"}],\
            "timeMs":0,"user":"ann","comment":""}],\
            "restart":{"user":"ann","first":"n2","sinceMs":0,"dueMs":{"n2":300000}}}\
            """;
    private static final Silence OF_N1 = new Silence("1", "", "n1", 60_000, "ann", "disk");
    private static final Acknowledgement ON_N1 =
            new Acknowledgement(
                    "QUARANTINE",
                    List.of(new Alarm.Cause("NODE", "n1", "QUARANTINE")),
                    0,
                    "ann",
                    "");

    private final AlarmBoard board = new AlarmBoard();
    private final NodeMetadata metadata;
    private final HandlingStore store;
    private long nowMs;

    HandlingStoreTest(@TempDir Path directory) {
        metadata = NodeMetadata.standalone(directory);
        metadata.store().change(_ -> Map.of(Setting.MAIL_SERVER.key(), "smtp://127.0.0.1:1"));
        store = new HandlingStore(metadata.store(), () -> Instant.ofEpochMilli(nowMs));
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    @Test
    void keepsTheFormatOfFeatureLevel4() {
        store.change(now -> now.with(OF_N1).with(ON_N1));
        store.planRestart("n2", "ann");

        assertEquals(LEVEL_4, metadata.store().current().values().get("alarm-handling"));
        assertEquals(
                AlarmHandling.NONE.with(OF_N1).with(ON_N1).withRestart("n2", "ann", 0),
                store.current());
    }

    @Test
    void aSilenceCoversOnlyItsPlaceAndTime() {
        assertEquals(List.of("n1", "n2"), quarantineOn("n1", "n2").places());
        store.change(now -> now.with(OF_N1));

        assertEquals(List.of("n2"), quarantineOn("n1", "n2").places());
        assertEquals(State.SILENCED, quarantineOn("n1").state());
        nowMs = OF_N1.untilMs();
        assertEquals(State.NEW, quarantineOn("n1").state());
    }

    @Test
    void anAcknowledgementCoversNeitherAnotherPlaceNorARecurrence() {
        store.change(now -> now.with(ON_N1));
        assertEquals(State.NEW, quarantineOn("n1", "n2").state());

        board.update(nowMs, Map.of(new Alarm.Cause("NODE_SILENT", "n1"), 0L));
        pauseAlarm(HandlingStore.ABSENCE_MS_MIN);
        assertEquals(State.ACKNOWLEDGED, quarantineOn("n1").state(), "it was only hidden");

        board.update(nowMs, Map.of());
        pauseAlarm(HandlingStore.ABSENCE_MS_MIN - 1);
        assertEquals(State.ACKNOWLEDGED, quarantineOn("n1").state());

        pauseAlarm(HandlingStore.ABSENCE_MS_MIN);
        assertEquals(State.NEW, quarantineOn("n1").state());
    }

    @Test
    void anAcknowledgementOnOneQueuesPageLeavesOtherQueuesOpen() {
        Map<Alarm.Cause, Long> found =
                Map.of(
                        new Alarm.Cause("JMS_BACKLOG", "queue orders"), 1L,
                        new Alarm.Cause("JMS_BACKLOG", "queue wages"), 1L);
        board.update(0, found);
        board.update(1, found);
        Administrator ann = new Administrator(new ArrayList<>(), "ann", "127.0.0.1");
        AlarmActions actions = new AlarmActions(ann, board, store, InstantSource.system());
        Alarms alarms = new Alarms(ann, board, metadata.store(), store);
        Resource orders = Resource.destination("orders");
        Supplier<List<State>> pages =
                () ->
                        Stream.of(orders, Resource.destination("wages"))
                                .map(queue -> alarms.summaryOf(queue).getFirst().state())
                                .toList();

        actions.acknowledgeFor(orders, "JMS_BACKLOG", "");
        assertEquals(List.of(State.ACKNOWLEDGED, State.NEW), pages.get());
        assertEquals("JMS_BACKLOG orders", ann.audit().getLast().target());

        actions.acknowledge("JMS_BACKLOG", "");
        actions.unacknowledgeFor(orders, "JMS_BACKLOG");
        assertEquals(List.of(State.NEW, State.ACKNOWLEDGED), pages.get());
    }

    private void pauseAlarm(long durationMs) {
        board.collectNodes(nowMs, Map.of());
        store.forgetEnded(board, true);
        nowMs += durationMs;
        store.forgetEnded(board, true);
    }

    private ClusterAlarm quarantineOn(String... nodes) {
        List<ReplicaAlarm> raised = List.of(new ReplicaAlarm("QUARANTINE", "", 1, "Kept"));
        board.collectNodes(
                nowMs, Stream.of(nodes).collect(Collectors.toMap(node -> node, _ -> raised)));
        List<ClusterAlarm> summary = ClusterAlarm.summarize(board.list(), store.current());
        assertEquals(1, summary.size());
        return summary.getFirst();
    }
}
