package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.powercut.JavaCommand;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests that damaged LMDB pages are detected and isolated. If they were not, LMDB would abort the
 * JVM in these tests.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class PageDamageTest {
    private static final GroupName GROUP = new GroupName("pages");
    private static final int PAGE_BYTES = 4096;
    private static final int QUEUES = 200;
    private static final int PER_QUEUE = 12;

    /** The exit code after SIGABRT. */
    private static final int ABORTED = 134;

    private static final String PADDING = "x".repeat(600);

    @TempDir Path directory;
    private Path group;
    private Path sealed;
    private Path active;

    @BeforeEach
    void write() {
        group = directory.resolve("group");
        try (LmdbGroupStore store = open()) {
            StoreFeeder feed = new StoreFeeder(store);
            for (int offset = 0; offset < PER_QUEUE; offset++) {
                for (int queue = 0; queue < QUEUES; queue++) {
                    feed.message(MessageEntry.queue(1, queue), body(queue, offset), offset);
                }
                feed.put("key" + offset, PADDING.repeat(offset)).commit();
            }
        }
        try (LmdbGroupStore store = open()) {
            RetentionTest.await(() -> store.sources().segments().all()[0].isSealed());
        }
        sealed = Directories.list(group.resolve("segments")).getFirst().resolve("data.mdb");
        active = Directories.list(group.resolve("segments")).getLast().resolve("data.mdb");
    }

    @ParameterizedTest(name = "with checksums: {0}")
    @ValueSource(booleans = {true, false})
    void theScrubIsolatesAZeroedLeafOfAnOpenSegment(boolean hasChecksums) throws IOException {
        if (!hasChecksums) {
            Files.delete(sealed.resolveSibling("checksums"));
        }
        try (GroupStore store = open()) {
            assertEquals(0, unreadable(store));
            zero(sealed, middleLeaf(sealed));
            String problem =
                    assertThrows(StoreDamagedException.class, () -> scrub(store)).getMessage();
            assertTrue(problem.contains(sealed + " is damaged: page"), problem);
            int unreadable = unreadable(store);
            assertTrue(unreadable > 0 && unreadable < QUEUES * PER_QUEUE / 4, "" + unreadable);
        }
        assertEquals(hasChecksums, Files.exists(sealed.resolveSibling("checksums")));
    }

    @Test
    void damageIsRememberedUntilAScrubFindsNone() throws IOException {
        byte[] intact = Files.readAllBytes(sealed);
        zero(sealed, middleLeaf(sealed));
        try (GroupStore store = open()) {
            assertTrue(unreadable(store) > 0);
        }
        Files.write(sealed, intact);
        try (GroupStore store = open()) {
            assertTrue(store.damage().orElseThrow().problem().contains(sealed.toString()));
            scrub(store);
            assertTrue(store.damage().isEmpty());
        }
        try (GroupStore store = open()) {
            assertTrue(store.damage().isEmpty());
        }
    }

    @Test
    void blockChecksumsCoverBytesThatHaveNoOtherChecksum() throws IOException {
        Files.delete(sealed.resolveSibling("checksums"));
        try (GroupStore store = open()) {
            scrub(store);
            flip(sealed, PAGE_BYTES - 1, 1);
            String problem =
                    assertThrows(StoreDamagedException.class, () -> scrub(store)).getMessage();
            assertTrue(problem.contains("block at offset 0"), problem);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "backup"})
    void damageIsNotCopied(String kind) throws IOException {
        Path target = directory.resolve("copy");
        try (GroupStore store = open()) {
            assertEquals(0, unreadable(store));
            zero(sealed, middleLeaf(sealed));
            BackupOrigin origin = new BackupOrigin(new NodeId("n1"), GROUP, "single", 0, true);
            assertThrows(
                    StoreDamagedException.class,
                    kind.equals("snapshot")
                            ? () -> store.snapshot(target)
                            : () -> store.backup(target, origin, (bytes, total) -> {}));
            assertTrue(store.damage().isPresent());
        }
        assertFalse(Files.exists(target));
    }

    @Test
    void anIncrementalBackupReplacesADamagedSegmentAsTheErrorAdvises() throws IOException {
        BackupOrigin origin = new BackupOrigin(new NodeId("n1"), GROUP, "single", 0, true);
        BackupProgress ignored = (bytes, total) -> {};
        Path base = directory.resolve("base");
        Path target = directory.resolve("copy");
        try (GroupStore store = open()) {
            store.backup(base, origin, ignored);
            StoreFeeder feed = new StoreFeeder(store);
            feed.message(MessageEntry.queue(2, 0), "later");
            feed.commit();
            // Restore the modification time after damaging the file, because real disk corruption
            // would not change it.
            FileTime written = Files.getLastModifiedTime(sealed);
            zero(sealed, middleLeaf(sealed));
            Files.setLastModifiedTime(sealed, written);

            String error =
                    assertThrows(
                                    StoreDamagedException.class,
                                    () -> store.backup(target, origin, ignored))
                            .getMessage();
            assertTrue(error.contains(sealed.toString()) && error.contains("--base"), error);
            store.backup(target, base, origin, ignored);
        }
        Directories.delete(group);
        Backup.in(target).getFirst().restoreTo(group);
        try (GroupStore store = open()) {
            StoreFeeder.applyRemaining(store);
            assertEquals(0, unreadable(store));
            assertEquals(List.of("0=later"), StoreReads.queue(store, MessageEntry.queue(2, 0), 0));
        }
    }

    @Test
    void afterACrashAReadChecksOnlyThePagesThatItNeeds() throws IOException {
        zero(sealed, middleLeaf(sealed));
        Files.createFile(group.resolve("in-use"));
        try (GroupStore store = openAsLargeStore(group)) {
            assertEquals(0, store.queue(MessageEntry.queue(1, 0)).minOffset());
            assertTrue(store.damage().isEmpty(), "the first read walked the whole segment");
            int unreadable = unreadable(store);
            assertTrue(unreadable > 0 && unreadable < QUEUES * PER_QUEUE / 4, "" + unreadable);
        }
    }

    @Test
    @Tag("full")
    @Tag("storage")
    void aProcessThatAbortsOnAReadRestartsAndServesTheRest() throws Exception {
        zero(sealed, middleLeaf(sealed));
        assertEquals(ABORTED, runReader());
        assertFalse(Files.exists(group.resolve("damaged")), "the abort leaves no finding");
        assertEquals(0, runReader());
        assertTrue(Files.readString(group.resolve("damaged")).contains(sealed.toString()));
        assertEquals(0, runReader());
    }

    private int runReader() throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(JavaCommand.of(Reader.class, group.toString()))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("reader.log").toFile())
                        .start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES));
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    /** A process that reads every message. Exits with 0 if only a few are unreadable. */
    static final class Reader {
        private Reader() {}

        public static void main(String[] arguments) {
            try (GroupStore store = openAsLargeStore(Path.of(arguments[0]))) {
                int unreadable = unreadable(store);
                assertTrue(unreadable > 0 && unreadable < QUEUES * PER_QUEUE / 4, "" + unreadable);
            }
        }
    }

    @Test
    void writesContinueInANewSegmentWhenTheActiveOneIsDamaged() throws IOException {
        zero(active, middleLeaf(active));
        try (GroupStore store = open()) {
            StoreFeeder feed = new StoreFeeder(store);
            feed.message(MessageEntry.queue(2, 0), "later");
            feed.commit();
        }
        try (GroupStore store = open()) {
            assertEquals(List.of("0=later"), StoreReads.queue(store, MessageEntry.queue(2, 0), 0));
            assertTrue(store.damage().isPresent());
        }
        assertEquals(3, Directories.list(group.resolve("segments")).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"state/data.mdb", "journal", "segments"})
    void aStoreWithAMissingPartDoesNotOpen(String part) throws IOException {
        Files.move(group.resolve(part), directory.resolve("elsewhere"));
        assertThrows(StoreDamagedException.class, () -> open().close());
    }

    @Test
    void aDamagedSegmentIsKeptWhenTheStateIsLostToo() throws IOException {
        Directories.delete(group.resolve("state"));
        zero(sealed, 0);
        assertThrows(StoreDamagedException.class, () -> open().close());
        assertTrue(Files.exists(sealed));
    }

    @Test
    @Tag("full")
    @Tag("storage")
    void randomDamageToTreePagesNeverAbortsOrServesWrongData() throws IOException {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        Path original = group;
        for (int round = 0; round < 150; round++) {
            group = directory.resolve("round");
            copy(original, group);
            Path source =
                    List.of(sealed, active, original.resolve("state/data.mdb")).get(round % 3);
            Path file = group.resolve(original.relativize(source));
            List<Integer> pages = pagesWith(file, 1 | 2 | 8);
            int page = pages.get(random.nextInt(pages.size()));
            if (random.nextInt(5) == 0) {
                zero(file, page);
            } else {
                int offset = random.nextInt(random.nextBoolean() ? 160 : PAGE_BYTES);
                flip(file, (long) page * PAGE_BYTES + offset, 1 << random.nextInt(8));
            }
            boolean hasCrashed = round % 2 == 1;
            if (hasCrashed) {
                Files.createFile(group.resolve("in-use"));
            }
            try (GroupStore store = hasCrashed ? openAsLargeStore(group) : open()) {
                StoreFeeder.applyRemaining(store);
                int unreadable = unreadable(store);
                assertTrue(unreadable == 0 || store.damage().isPresent(), "round " + round);
                new StoreFeeder(store).put("key3", "changed").commit();
                scrub(store);
            } catch (StoreDamagedException found) {
                assertTrue(found.getMessage().contains(group.toString()), found.getMessage());
            }
            Directories.delete(group);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /**
     * Opens a store and simulates a large one by using up the budget for precautionary LMDB page
     * checks.
     */
    private static LmdbGroupStore openAsLargeStore(Path storeDirectory) {
        LmdbGroupStore store = open(storeDirectory);
        while (store.sources().health().takeRoutinePages(1)) {}
        return store;
    }

    private LmdbGroupStore open() {
        return open(group);
    }

    private static LmdbGroupStore open(Path storeDirectory) {
        return LmdbGroupStore.open(
                GROUP,
                storeDirectory,
                StoreSettings.of(
                        Map.of(
                                "store.segment.bytes", "1048576",
                                "store.lmdb.bytes", "65536",
                                "store.journal.fileBytes", "1048576")));
    }

    private static String body(int queue, int offset) {
        return queue + "/" + offset + PADDING;
    }

    /**
     * Reads every message and returns the number of failed reads. Each read must either fail or
     * return the correct body.
     */
    private static int unreadable(GroupStore store) {
        int failures = 0;
        for (int queue = 0; queue < QUEUES; queue++) {
            for (int offset = 0; offset < PER_QUEUE; offset++) {
                List<String> read = new ArrayList<>();
                try {
                    store.queue(MessageEntry.queue(1, queue))
                            .read(
                                    offset,
                                    new Limits(1, 1, 1),
                                    StoreReads.ALL_TAGS,
                                    (at, message) -> read.add(StoreFeeder.text(message)));
                    assertEquals(List.of(body(queue, offset)), read);
                } catch (StoreDamagedException e) {
                    failures++;
                }
            }
        }
        return failures;
    }

    private static void scrub(GroupStore store) {
        StoreScrub pass = store.scrub();
        for (long bytes = pass.step(); bytes != StoreScrub.DONE; bytes = pass.step()) {
            assertTrue(bytes < 2 << 20);
        }
    }

    /** Returns the middle leaf page of the B-tree in the file's latest commit. */
    private static int middleLeaf(Path file) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        int meta = all.getLong(144) > all.getLong(PAGE_BYTES + 144) ? 0 : PAGE_BYTES;
        int page = all.getInt(meta + 128);
        while (all.getShort(page * PAGE_BYTES + 10) == 1) {
            int at = page * PAGE_BYTES;
            int children = (all.getShort(at + 12) - 16) / 2;
            page = all.getInt(at + all.getShort(at + 16 + children / 2 * 2));
        }
        return page;
    }

    private static List<Integer> pagesWith(Path file, int flags) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        List<Integer> pages = new ArrayList<>();
        for (int page = 0; page < all.limit() / PAGE_BYTES; page++) {
            int at = page * PAGE_BYTES;
            if (all.getLong(at) == page && (all.getShort(at + 10) & flags) != 0) {
                pages.add(page);
            }
        }
        return pages;
    }

    private static void zero(Path file, int page) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek((long) page * PAGE_BYTES);
            out.write(new byte[PAGE_BYTES]);
        }
    }

    private static void flip(Path file, long offset, int mask) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            int value = out.read();
            out.seek(offset);
            out.write(value ^ mask);
        }
    }
}
