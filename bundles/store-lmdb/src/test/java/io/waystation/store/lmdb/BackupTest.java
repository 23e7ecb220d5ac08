package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.env.Directories;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests the creation, verification and restore of a group's backup. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class BackupTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);

    /** Enough messages to fill more than one segment with {@link PowerCutWriter}'s settings. */
    private static final int MESSAGES = 3000;

    private static final String TEXT = "a message of the backup ".repeat(30);
    private static final BackupOrigin ORIGIN =
            new BackupOrigin(
                    new NodeId("node-7"), new GroupName("g"), "single", 1_700_000_000_123L, true);

    @TempDir Path directory;

    private GroupStore open(Path store) {
        return PowerCutWriter.open(store, "async", LmdbGroupStore.JOURNAL_ON_DISK);
    }

    private static void write(GroupStore store, int from, int to) {
        StoreFeeder feed = new StoreFeeder(store);
        for (int i = from; i < to; i++) {
            feed.message(QUEUE, TEXT + i);
            feed.put("last", Integer.toString(i)).commit();
        }
    }

    /** Writes messages, takes a backup, and then writes more messages. */
    private BackupSummary createBackup(Path backup) {
        try (GroupStore store = open(directory.resolve("group"))) {
            write(store, 0, MESSAGES);
            List<Long> reportedTotals = new ArrayList<>();
            BackupSummary summary =
                    store.backup(backup, ORIGIN, (bytes, total) -> reportedTotals.add(total));
            assertEquals(store.status().appliedPosition(), summary.position());
            assertTrue(
                    reportedTotals.stream()
                            .dropWhile(total -> total == 0)
                            .allMatch(total -> total == summary.bytes()),
                    reportedTotals::toString);
            write(store, MESSAGES, MESSAGES + 10);
            return summary;
        }
    }

    @Test
    void restoresStoreAsOfBackupTime() throws IOException {
        Path backup = directory.resolve("backup");
        BackupSummary summary = createBackup(backup);
        Path store = directory.resolve("group");
        assertTrue(
                Directories.list(store.resolve("segments")).size() > 1,
                "the test needs several segments");
        assertTrue(
                Directories.list(store).stream()
                        .noneMatch(path -> path.toString().contains("backup")));
        Directories.delete(store);

        Backup found = Backup.in(directory.resolve("backup")).getFirst();
        assertEquals(ORIGIN, found.origin());
        assertEquals(summary, new BackupSummary(found.position(), found.files(), found.bytes()));
        assertEquals(MESSAGES, found.verify());
        found.restoreTo(store);
        try (GroupStore restored = open(store)) {
            StoreFeeder.applyRemaining(restored);
            assertEquals(summary.position(), restored.status().appliedPosition());
            List<String> messages = StoreReads.queue(restored, QUEUE, 0);
            assertEquals(MESSAGES, messages.size());
            assertEquals((MESSAGES - 1) + "=" + TEXT + (MESSAGES - 1), messages.getLast());
            assertEquals(Integer.toString(MESSAGES - 1), StoreReads.state(restored, "last"));
            write(restored, MESSAGES, MESSAGES + 1);
        }
        assertEquals(
                MESSAGES, found.verify(), "writes to the restored store do not change the backup");
        assertThrows(WaystationException.class, () -> found.restoreTo(store));
        assertEquals(List.of(backup, store), Directories.list(directory));
        try (GroupStore kept = open(store)) {
            StoreFeeder.applyRemaining(kept);
            assertEquals(MESSAGES + 1, StoreReads.queue(kept, QUEUE, 0).size());
        }
    }

    @Test
    void anIncrementalBackupSharesSealedSegmentsAndOutlivesItsBase() throws IOException {
        Path base = directory.resolve("base");
        Path next = directory.resolve("next");
        try (GroupStore store = open(directory.resolve("group"))) {
            write(store, 0, MESSAGES);
        }
        try (GroupStore store = open(directory.resolve("group"))) {
            store.backup(base, ORIGIN, (bytes, total) -> {});
            write(store, MESSAGES, MESSAGES + 10);
            long[] copied = {0};
            BackupSummary summary =
                    store.backup(next, base, ORIGIN, (bytes, total) -> copied[0] = bytes);
            assertTrue(copied[0] < summary.bytes() - (1 << 20), () -> copied[0] + " of " + summary);
        }
        Path oldest = Directories.list(next.resolve("segments")).getFirst().resolve("data.mdb");
        assertTrue(Files.isSameFile(oldest, base.resolve(next.relativize(oldest))));
        Directories.delete(base);
        assertEquals(MESSAGES + 10, Backup.in(next).getFirst().verify());
    }

    @Test
    void refusesToOpenEmptyAfterInterruptedRestore() throws IOException {
        createBackup(directory.resolve("backup"));
        Path store = directory.resolve("group");
        Path old = directory.resolve("group.replaced");
        Files.move(store, old);
        WaystationException refused =
                assertThrows(WaystationException.class, () -> open(store).close());
        assertTrue(String.valueOf(refused.getMessage()).contains("stays in " + old));
        Backup.in(directory.resolve("backup")).getFirst().restoreTo(store);
        assertFalse(Files.exists(old));
        open(store).close();
    }

    @Test
    void verificationDetectsFlippedBitInAnyFile() throws IOException {
        Path backup = directory.resolve("backup");
        createBackup(backup);
        for (Path file : files(backup)) {
            if (Files.size(file) == 0) {
                continue;
            }
            byte[] bytes = Files.readAllBytes(file);
            byte[] damaged = bytes.clone();
            damaged[bytes.length * 2 / 3] ^= 0x10;
            Files.write(file, damaged);
            assertTrue(
                    verificationError(backup).contains(file.toString()),
                    () -> file + " is not named");
            Files.write(file, bytes);
        }
        assertEquals(MESSAGES, Backup.in(backup).getFirst().verify());
    }

    @Test
    void verificationDetectsMissingAndExtraFiles() throws IOException {
        Path backup = directory.resolve("backup");
        createBackup(backup);
        Path extraFile = Files.createFile(backup.resolve("segments").resolve("stranger"));
        assertTrue(verificationError(backup).contains(extraFile + " does not belong"));
        Files.delete(extraFile);
        Path state = backup.resolve("state").resolve("data.mdb");
        Files.move(state, directory.resolve("moved"));
        assertTrue(verificationError(backup).contains(state + " is missing"));
        Files.move(directory.resolve("moved"), state);
        Files.delete(backup.resolve("manifest"));
        assertTrue(verificationError(directory.resolve("backup")).contains("no complete backup"));
    }

    private static String verificationError(Path backup) {
        WaystationException refused =
                assertThrows(
                        WaystationException.class, () -> Backup.in(backup).getFirst().verify());
        return String.valueOf(refused.getMessage());
    }

    @Test
    void requiresEmptyTargetAndCopiesAllFiles() throws IOException {
        Path backup = Files.createDirectory(directory.resolve("backup"));
        createBackup(backup);
        for (Path file : files(backup)) {
            assertEquals(1, Files.getAttribute(file, "unix:nlink"), () -> file + " is a link");
        }
        List<Path> before = files(backup);
        try (GroupStore store = open(directory.resolve("group"))) {
            assertThrows(
                    WaystationException.class,
                    () -> store.backup(backup, ORIGIN, (bytes, total) -> {}));
        }
        assertEquals(before, files(backup));
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
