package io.waystation.management.recovery.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.store.BackupSummary;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tests the retention of scheduled backups and the persisted history of runs. */
final class ScheduledSetsTest {
    @TempDir Path root;

    @Test
    void keepsNewestVerifiedBackupsAndUnrelatedDirectories() throws IOException {
        ScheduledSets sets = new ScheduledSets(root, "n1");
        Path foreign = create(new ScheduledSets(root, "n1-b"), 1);
        Path manual = Files.createDirectory(root.resolve("n1-before-upgrade"));
        sets.complete(create(sets, 1), 2);
        Path second = create(sets, 2);
        sets.complete(second, 2);
        create(sets, 3);
        assertEquals(Optional.of(second), sets.latest(Instant.ofEpochSecond(3)));

        Path fourth = create(sets, 4);
        sets.complete(fourth, 2);
        try (Stream<Path> left = Files.list(root)) {
            assertEquals(Set.of(foreign, manual, second, fourth), Set.copyOf(left.toList()));
        }
        assertEquals(
                Optional.of(second),
                sets.latest(Instant.ofEpochSecond(3)),
                "after the clock was set back");
    }

    @Test
    void keepsABackupUntilTheHoldOfItsReaderHasExpired() throws IOException {
        ScheduledSets sets = new ScheduledSets(root, "n1");
        Path read = create(sets, 1);
        Path abandoned = create(sets, 2);
        Files.createFile(read.resolve("19700101T000001Z.reader.4102444800000.a"));
        Files.createFile(abandoned.resolve("19700101T000002Z.reader.1000.b"));
        Path newest = create(sets, 3);

        sets.complete(newest, 1);

        try (Stream<Path> left = Files.list(root)) {
            assertEquals(Set.of(read, newest), Set.copyOf(left.toList()));
        }
    }

    @Test
    void theListSurvivesARestartAndShowsAnInterruptedRunAsFailed() {
        NodeRunFile before = new NodeRunFile(root);
        BackupRun done =
                before.add(BackupRun.Kind.BACKUP, "g1", "/backups/一", 5)
                        .ended(new BackupSummary(7, 2, 9), 0, Text.EMPTY, 6);
        before.update(done);
        before.add(BackupRun.Kind.CHECK, "g1", "/backups/一", 8);

        NodeRunFile after = new NodeRunFile(root);
        assertEquals(done, after.list().getFirst());
        assertEquals(BackupRun.State.FAILED, after.list().getLast().state());
        assertEquals("BACKUP_RUN_INTERRUPTED", after.list().getLast().failure().code());
        assertEquals(3, after.add(BackupRun.Kind.BACKUP, "g1", "/next", 9).id());
    }

    @Test
    void anUnconfirmedBackupReplacesOnlyEarlierUnconfirmedOnes() throws IOException {
        ScheduledSets sets = new ScheduledSets(root, "n1");
        Path confirmed = create(sets, 1);
        sets.complete(confirmed, 1);
        create(sets, 2);
        Path newest = create(sets, 3);
        sets.deleteUnverifiedBefore(newest);
        try (Stream<Path> left = Files.list(root)) {
            assertEquals(Set.of(confirmed, newest), Set.copyOf(left.toList()));
        }
    }

    @Test
    void aScheduledDirectoryInsideTheDataDirectoryIsFoundThroughLinks() throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        BackupLocationAlarm location = new BackupLocationAlarm(data);
        location.setScheduled(root.resolve("data-backups"));
        assertEquals(0, location.alarms().size());

        location.setScheduled(Files.createSymbolicLink(root.resolve("link"), data).resolve("new"));
        location.setNewest(root.resolve("elsewhere"));
        assertEquals(BackupLocationAlarm.KIND, location.alarms().getFirst().kind());
    }

    private static Path create(ScheduledSets sets, int second) throws IOException {
        Path set = sets.directory(Instant.ofEpochSecond(second));
        Files.createDirectories(set.resolve("g1"));
        return set;
    }
}
