package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageEntry;
import io.waystation.spi.store.BackupOrigin;
import io.waystation.spi.store.BackupSummary;
import io.waystation.spi.store.GroupStore;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.env.Folders;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Backups: what they hold, what verifying finds, what restoring gives back. */
@SuppressWarnings("NullAway.Init") // JUnit sets the folder
final class BackupTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);

    /** More than a segment of {@link CutWriter}'s holds. */
    private static final int MESSAGES = 3000;

    private static final String TEXT = "a message of the backup ".repeat(30);
    private static final BackupOrigin ORIGIN =
            new BackupOrigin(
                    new NodeId("node-7"), new GroupName("g"), "single", 1_700_000_000_123L);

    @TempDir Path folder;

    private GroupStore open(Path store) {
        return CutWriter.open(store, "async", LmdbGroupStore.JOURNAL_ON_DISK);
    }

    private static void write(GroupStore store, int from, int to) {
        Feed feed = new Feed(store);
        for (int i = from; i < to; i++) {
            feed.message(QUEUE, TEXT + i);
            feed.put("last", Integer.toString(i)).commit();
        }
    }

    /** Writes, backs up, and writes on. */
    private BackupSummary make(Path backup) {
        try (GroupStore store = open(folder.resolve("group"))) {
            write(store, 0, MESSAGES);
            List<Long> heard = new ArrayList<>();
            BackupSummary made = store.backup(backup, ORIGIN, (bytes, total) -> heard.add(total));
            assertEquals(store.status().appliedPosition(), made.position());
            assertTrue(
                    heard.stream()
                            .dropWhile(total -> total == 0)
                            .allMatch(total -> total == made.bytes()),
                    heard::toString);
            write(store, MESSAGES, MESSAGES + 10);
            return made;
        }
    }

    @Test
    void restoredItIsTheStoreOfThatMoment() throws IOException {
        Path backup = folder.resolve("backup");
        BackupSummary made = make(backup);
        Path store = folder.resolve("group");
        assertTrue(Folders.list(store.resolve("segments")).size() > 1, "one segment says little");
        assertTrue(
                Folders.list(store).stream().noneMatch(path -> path.toString().contains("backup")));
        Folders.delete(store);

        Backup found = Backup.in(folder.resolve("backup")).getFirst();
        assertEquals(ORIGIN, found.origin());
        assertEquals(made, new BackupSummary(found.position(), found.files(), found.bytes()));
        assertEquals(MESSAGES, found.verify());
        found.restoreTo(store, false);
        try (GroupStore restored = open(store)) {
            Feed.applyRest(restored);
            assertEquals(made.position(), restored.status().appliedPosition());
            List<String> messages = Reads.queue(restored, QUEUE, 0);
            assertEquals(MESSAGES, messages.size());
            assertEquals((MESSAGES - 1) + "=" + TEXT + (MESSAGES - 1), messages.getLast());
            assertEquals(Integer.toString(MESSAGES - 1), Reads.state(restored, "last"));
            write(restored, MESSAGES, MESSAGES + 1);
        }
        assertEquals(MESSAGES, found.verify(), "using what was restored leaves the backup alone");
        assertThrows(WaystationException.class, () -> found.restoreTo(store, false));
        found.restoreTo(store, true);
        try (GroupStore again = open(store)) {
            Feed.applyRest(again);
            assertEquals(MESSAGES, Reads.queue(again, QUEUE, 0).size());
        }
        assertEquals(List.of(backup, store), Folders.list(folder));
    }

    @Test
    void anIncrementalBackupSharesSealedSegmentsAndOutlivesItsBase() throws IOException {
        Path base = folder.resolve("base");
        Path next = folder.resolve("next");
        try (GroupStore store = open(folder.resolve("group"))) {
            write(store, 0, MESSAGES);
        }
        try (GroupStore store = open(folder.resolve("group"))) {
            store.backup(base, ORIGIN, (bytes, total) -> {});
            write(store, MESSAGES, MESSAGES + 10);
            long[] copied = {0};
            BackupSummary made =
                    store.backup(next, base, ORIGIN, (bytes, total) -> copied[0] = bytes);
            assertTrue(copied[0] < made.bytes() - (1 << 20), () -> copied[0] + " of " + made);
        }
        Path oldest = Folders.list(next.resolve("segments")).getFirst().resolve("data.mdb");
        assertTrue(Files.isSameFile(oldest, base.resolve(next.relativize(oldest))));
        Folders.delete(base);
        assertEquals(MESSAGES + 10, Backup.in(next).getFirst().verify());
    }

    @Test
    void aRestoreThatWasCutShortDoesNotBeginEmpty() throws IOException {
        make(folder.resolve("backup"));
        Path store = folder.resolve("group");
        Path old = folder.resolve("group.replaced");
        Files.move(store, old);
        WaystationException refused =
                assertThrows(WaystationException.class, () -> open(store).close());
        assertTrue(String.valueOf(refused.getMessage()).contains("stays in " + old));
        Backup.in(folder.resolve("backup")).getFirst().restoreTo(store, false);
        assertFalse(Files.exists(old));
        open(store).close();
    }

    @Test
    void verifyingFindsAFlippedBitInAnyFile() throws IOException {
        Path backup = folder.resolve("backup");
        make(backup);
        for (Path file : files(backup)) {
            if (Files.size(file) == 0) {
                continue;
            }
            byte[] bytes = Files.readAllBytes(file);
            byte[] damaged = bytes.clone();
            damaged[bytes.length * 2 / 3] ^= 0x10;
            Files.write(file, damaged);
            assertTrue(refusal(backup).contains(file.toString()), () -> file + " is not named");
            Files.write(file, bytes);
        }
        assertEquals(MESSAGES, Backup.in(backup).getFirst().verify());
    }

    @Test
    void verifyingFindsWhatIsMissingAndWhatDoesNotBelong() throws IOException {
        Path backup = folder.resolve("backup");
        make(backup);
        Path stranger = Files.createFile(backup.resolve("segments").resolve("stranger"));
        assertTrue(refusal(backup).contains(stranger + " does not belong"));
        Files.delete(stranger);
        Path state = backup.resolve("state").resolve("data.mdb");
        Files.move(state, folder.resolve("moved"));
        assertTrue(refusal(backup).contains(state + " is missing"));
        Files.move(folder.resolve("moved"), state);
        Files.delete(backup.resolve("manifest"));
        assertTrue(refusal(folder.resolve("backup")).contains("no complete backup"));
    }

    private static String refusal(Path backup) {
        WaystationException refused =
                assertThrows(
                        WaystationException.class, () -> Backup.in(backup).getFirst().verify());
        return String.valueOf(refused.getMessage());
    }

    @Test
    void takesAFolderOfItsOwnOnly() throws IOException {
        Path backup = Files.createDirectory(folder.resolve("backup"));
        make(backup);
        for (Path file : files(backup)) {
            assertEquals(1, Files.getAttribute(file, "unix:nlink"), () -> file + " is a link");
        }
        List<Path> before = files(backup);
        try (GroupStore store = open(folder.resolve("group"))) {
            assertThrows(
                    WaystationException.class,
                    () -> store.backup(backup, ORIGIN, (bytes, total) -> {}));
        }
        assertEquals(before, files(backup));
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
