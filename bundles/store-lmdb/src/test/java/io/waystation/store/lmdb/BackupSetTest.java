package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.BackupSet;
import io.waystation.store.lmdb.backup.LmdbBackupArchive;
import io.waystation.store.lmdb.backup.RestorePoint;
import io.waystation.store.lmdb.env.Directories;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests the manifest of a backup set, its file permissions, and backups taken without a master. */
final class BackupSetTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final List<GroupName> GROUPS = List.of(new GroupName("g1"), new GroupName("g2"));

    private final LmdbBackupArchive archive = new LmdbBackupArchive();
    private final Path root;
    private final Path set;
    private final Path manifest;
    private final GroupStore store;
    private final StoreFeeder feed;

    BackupSetTest(@TempDir Path root) {
        this.root = root;
        set = root.resolve("backups/monday");
        manifest = set.resolve("backup.manifest");
        store = PowerCutWriter.open(root.resolve("store"), "async", LmdbGroupStore.JOURNAL_ON_DISK);
        feed = new StoreFeeder(store);
        feed.message(QUEUE, "committed");
        feed.commit();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aBackupIsIncompleteAfterEveryStepButTheLast() throws IOException {
        archive.begin(set, GROUPS);
        assertRefused("lacks the groups [g1, g2]");
        write("g1", true);
        writeSettings();
        assertRefused("lacks the groups [g2]");
        assertEquals(1, Backup.in(set.resolve("g1")).getFirst().verify(), "the group is usable");
        write("g2", true);
        assertRefused("failed or is still running");
        archive.complete(set, List.of("two\nlines"));
        assertEquals(2, archive.in(set).size());
        assertEquals(List.of("two lines"), BackupSet.in(set).orElseThrow().warnings());
    }

    @Test
    void detectsLossOfAnyFileOrGroup() throws IOException {
        writeSet();
        Path moved = root.resolve("aside");
        for (Path path : contents()) {
            Files.move(path, moved);
            assertThrows(WaystationException.class, this::verify, path::toString);
            Files.move(moved, path);
        }
        verify();
    }

    @Test
    void doesNotMistakePartialCopyForBackupOfEarlierRelease() throws IOException {
        writeSet();
        Directories.delete(set.resolve("g2"));
        Files.delete(manifest);
        assertRefused("backup.manifest is missing");
    }

    @Test
    void detectsFilesFromAnotherBackup() throws IOException {
        writeSet();
        writeSettings();
        assertRefused("settings.bin is corrupt or belongs to another backup");
        assertEquals(2, Backup.in(set).size(), "the groups can be restored without settings");

        write("g3", true);
        assertRefused("g3 does not belong");
        Directories.delete(set.resolve("g2"));
        Files.move(set.resolve("g3"), set.resolve("g2"));
        assertRefused("g2/manifest is corrupt or belongs to another backup");
    }

    @Test
    void detectsDamagedManifest() throws IOException {
        writeSet();
        String text = Files.readString(manifest);
        for (String damaged :
                List.of("", text.replace("group g2\n", ""), text.substring(0, text.length() - 1))) {
            Files.writeString(manifest, damaged);
            assertRefused("is damaged");
        }
    }

    @Test
    void theFormatIsStable() throws IOException {
        archive.begin(set, GROUPS);
        assertEquals(
                """
                waystation-backup-set 1
                group g1
                group g2
                sha256 4eb349c0f2144c3d0d285fa07f16bb52fae2280f3864524e81f8041225f755e6
                """,
                Files.readString(manifest));
        write("g1", true);
        write("g2", false);
        // A backup that includes unapplied log frames has format version 2. The second Waystation
        // release restores only version 1, so it rejects such a backup instead of dropping those
        // frames.
        assertEquals("waystation-backup 1", firstLine("g1/manifest"));
        assertEquals("waystation-backup 2", firstLine("g2/manifest"));
    }

    @Test
    void groupsWithoutASetManifestAreABackupOfAnEarlierRelease() {
        write("g1", true);
        write("g2", true);
        assertEquals(2, archive.in(set).size());
    }

    @Test
    void aFailedBackupFreesItsDirectoryUnlessItHoldsAGroup() {
        archive.begin(set, GROUPS);
        archive.abandon(set);
        assertEquals(List.of(), Directories.list(set));

        archive.begin(set, GROUPS);
        write("g1", true);
        archive.abandon(set);
        assertRefused("lacks the groups [g2]");
    }

    @Test
    void onlyTheOwnerHasAccess() throws IOException {
        writeSet();
        for (Path path : Stream.concat(Stream.of(set), contents().stream()).toList()) {
            String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
            assertTrue(mode.endsWith("------"), path + " " + mode);
        }
    }

    @Test
    void onlyAnUnconfirmedBackupHasTheUnappliedEndOfTheLog() {
        feed.message(QUEUE, "possibly acknowledged");
        feed.append();
        assertEquals(1, write("g1", true).verify());

        Backup unconfirmed = write("g2", false);
        assertFalse(unconfirmed.origin().isConfirmed());
        assertEquals(2, unconfirmed.verify());
        assertEquals(store.status().appendedPosition(), unconfirmed.position());
        assertEquals(unconfirmed.position(), RestorePoint.endOf(unconfirmed).position());
    }

    private void writeSet() throws IOException {
        archive.begin(set, GROUPS);
        write("g1", true);
        write("g2", false);
        writeSettings();
        archive.complete(set, List.of());
    }

    private Backup write(String group, boolean isConfirmed) {
        BackupOrigin origin =
                new BackupOrigin(new NodeId("n1"), new GroupName(group), "sync", 5, isConfirmed);
        store.backup(set.resolve(group), origin, (bytes, total) -> {});
        return Backup.in(set.resolve(group)).getFirst();
    }

    private void writeSettings() throws IOException {
        new BackupSettings(Map.of(), Map.of(), "").write(set.resolve(BackupSettings.IN_BACKUP), "");
    }

    private String firstLine(String file) throws IOException {
        return Files.readAllLines(set.resolve(file)).getFirst();
    }

    private List<Path> contents() throws IOException {
        try (Stream<Path> paths = Files.walk(set)) {
            return paths.skip(1).toList();
        }
    }

    private void verify() {
        archive.in(set).forEach(group -> archive.verify(group.folder(), (bytes, total) -> {}));
    }

    private void assertRefused(String text) {
        String message =
                String.valueOf(assertThrows(WaystationException.class, this::verify).getMessage());
        assertTrue(message.contains(text), message);
    }
}
