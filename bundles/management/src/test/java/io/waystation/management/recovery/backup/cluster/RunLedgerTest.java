package io.waystation.management.recovery.backup.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

final class RunLedgerTest {
    private static final long MINUTE_MS = 60_000;
    private static final long NOW_MS = 1_900_000_000_000L;
    private static final Schedule HOURLY =
            new Schedule(BackupTarget.directory(Path.of("/backups")), 60, 7, "", "");
    private static final RunLedger EMPTY = RunLedger.in(KeyValues.EMPTY);

    @Test
    void aFailedRunIsRetriedSoonAndANewTargetAtOnce() {
        assertEquals(OptionalLong.of(NOW_MS), EMPTY.nextMs(HOURLY, NOW_MS));
        RunLedger started = EMPTY.start("n1", NOW_MS);
        assertEquals(OptionalLong.of(NOW_MS + 60 * MINUTE_MS), started.nextMs(HOURLY, NOW_MS));
        assertEquals(
                OptionalLong.of(NOW_MS + 15 * MINUTE_MS),
                started.interrupted(Text.plain("failed"), NOW_MS).nextMs(HOURLY, NOW_MS));
        assertEquals(OptionalLong.of(NOW_MS), started.withNewTarget(NOW_MS).nextMs(HOURLY, NOW_MS));
        assertEquals(Optional.empty(), started.withNewTarget(NOW_MS).running());
    }

    @Test
    void aWrongClockNeitherSuspendsTheScheduleNorReordersRuns() {
        RunLedger future =
                EMPTY.start("n1", 2 * NOW_MS).interrupted(Text.plain("failed"), 2 * NOW_MS);
        assertEquals(OptionalLong.of(NOW_MS), future.nextMs(HOURLY, NOW_MS));
        List<ClusterRun> runs = future.start("n2", NOW_MS).runs();
        assertTrue(runs.getLast().id().compareTo(runs.getFirst().id()) > 0);
    }

    @Test
    void aFullHistoryFitsTheKeyValueStoreAndShrinksAgain() {
        RunLedger full = EMPTY;
        for (int i = 0; i < 30; i++) {
            full = full.start("n1", NOW_MS).interrupted(Text.plain("目录".repeat(1_000)), NOW_MS);
        }
        KeyValues stored = store(KeyValues.EMPTY, full);
        assertEquals(full, RunLedger.in(stored));
        assertEquals(20, full.runs().size());
        assertEquals(1, store(stored, EMPTY).values().size());
    }

    @Test
    void readsTheDocumentsOfFeatureLevelThree() {
        KeyValues stored =
                new KeyValues(
                        1,
                        Map.of(
                                "backups.schedule.0",
                                """
                                {"target":{"location":"/backups","endpoint":"","region":"","accessKey":"",
                                "secretKey":"","caCertificate":"","passphrase":""},"intervalMinutes":60,"keep":7}\
                                """,
                                "backups.state.0",
                                """
                                {"verified":[{"group":"g1","takenMs":5,"node":"n2","bytes":9}],"isTargetNew":false,
                                "runs":[{"id":"20300101T000000Z","state":"DONE","coordinator":"n1","startedMs":4,
                                "endedMs":6,"bytes":9,"bytesAdded":3,"message":"","progress":null}]}\
                                """),
                        List.of());
        assertEquals(Optional.of(HOURLY), Schedule.STORED.read(stored));
        assertEquals(
                new RunLedger(
                        List.of(new VerifiedGroup("g1", 5, "n2", 9)),
                        false,
                        List.of(
                                new ClusterRun(
                                        "20300101T000000Z",
                                        ClusterRun.State.DONE,
                                        "n1",
                                        4,
                                        6,
                                        9,
                                        3,
                                        Text.EMPTY,
                                        null))),
                RunLedger.in(stored));
    }

    @Test
    void aTimeOfDayIsStoredOnlyIfItIsSet() {
        String start =
                "{\"target\":{\"location\":\"/backups\",\"endpoint\":\"\",\"region\":\"\",\"accessKey\":\"\","
                    + "\"secretKey\":\"\",\"caCertificate\":\"\",\"passphrase\":\"\"},\"intervalMinutes\":60,\"keep\":7";
        Schedule timed = new Schedule(HOURLY.target(), 60, 7, "02:30", "UTC");
        Map<String, String> stored =
                Map.of(
                        "backups.schedule.0",
                        start + ",\"timeOfDay\":\"02:30\",\"timeZone\":\"UTC\"}");

        assertEquals(Map.of("backups.schedule.0", start + "}"), Schedule.STORED.changes(HOURLY));
        assertEquals(stored, Schedule.STORED.changes(timed));
        assertEquals(Optional.of(timed), Schedule.STORED.read(new KeyValues(1, stored, List.of())));
    }

    private static KeyValues store(KeyValues shared, RunLedger ledger) {
        ChangeKeyValues command =
                shared.command(shared.revision() + 1, RunLedger.STORED.changes(ledger));
        assertEquals("", shared.exceededLimit(command).toString());
        return shared.apply(command).keyValues();
    }
}
