package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Tests a store whose disk fills up. The test mounts a small file system, which requires root. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class DiskFullTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final long CONSUMED = MessageEntry.queue(2, 0);
    private static final int DISK_MIB = 48;
    private static final long TIMEOUT_NS = 180_000_000_000L;

    /** A segment size so small that each flush starts a new segment. */
    private static final int SMALL_SEGMENT_BYTES = 1 << 20;

    private static final int SEGMENT_BYTES = 64 << 20;

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "store.flush", "async",
                    "store.lmdb.bytes", Integer.toString(SMALL_SEGMENT_BYTES),
                    "store.journal.fileBytes", "2097152",
                    "store.journal.firstFileBytes", "2097152",
                    "store.journal.bytesMax", "8388608",
                    "store.journal.diskReserveBytes", "0");

    @TempDir Path directory;
    private Path disk;
    private boolean isMounted;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectory(directory.resolve("disk"));
        isMounted =
                run(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=" + DISK_MIB + "m",
                        "tmpfs",
                        disk.toString());
        assumeTrue(isMounted, "no right to mount a small file system");
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            run("umount", "-l", disk.toString());
        }
    }

    private static boolean run(String... command) throws Exception {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noSuchProgram) {
            return false;
        }
    }

    private GroupStore open(int segmentBytes) {
        return open(segmentBytes, 20);
    }

    private GroupStore open(int segmentBytes, int intervalMs) {
        Map<String, Object> settings = new HashMap<>(SETTINGS);
        settings.put("store.lmdb.intervalMs", Integer.toString(intervalMs));
        settings.put("store.segment.bytes", Integer.toString(segmentBytes));
        return LmdbGroupStore.open(
                new GroupName("full"), disk.resolve("group"), StoreSettings.of(settings));
    }

    @ParameterizedTest
    @ValueSource(ints = {SEGMENT_BYTES, SMALL_SEGMENT_BYTES})
    void resumesAutomaticallyWhenSpaceIsFreed(int segmentBytes) throws IOException {
        int written;
        try (GroupStore store = open(segmentBytes)) {
            StoreFeeder feed = new StoreFeeder(store);
            written = append(store, feed, 0, 2000);
            await(() -> store.status().storedPosition() > 0);
            Path ballast = disk.resolve("ballast");
            fill(ballast);

            written = appendUntilRefused(store, feed, written);

            // The flusher may hit the full disk later than the journal does.
            await(() -> store.status().isDiskFull());
            check(store, written);
            Files.delete(ballast);
            await(() -> !store.status().isDiskFull());
            await(() -> store.status().storedPosition() == store.status().appliedPosition());
            feed = new StoreFeeder(store);
            written = append(store, feed, written, written + 100);
            check(store, written);
        }
        try (GroupStore store = open(segmentBytes)) {
            StoreFeeder.applyRemaining(store);
            check(store, written);
            assertFalse(store.status().isDiskFull());
        }
    }

    /** Like a replica that follows a master, the writer never looks at the disk. */
    @Test
    void flushesLeaveRoomWhileReclaimingLags() throws IOException {
        // The journal takes up to half of the remaining space.
        Files.write(disk.resolve("ballast"), new byte[24 << 20]);
        try (GroupStore store = open(SMALL_SEGMENT_BYTES, 1000)) {
            store.startReclaiming(Reclaiming.PINS, List.of());
            int unread = 300;
            for (int next = 0; next < unread; next += 10) {
                long before = store.appliedPosition();
                appendBesideConsumed(store, next, next + 10, 110);
                await(() -> store.status().storedPosition() > before);

                long free = disk.toFile().getUsableSpace();
                assertTrue(free > 4 << 20, free + " bytes are free");
            }
            check(store, unread);
        }
    }

    @Test
    void flushesUseTheHeadroomToReachADeletion() throws IOException {
        try (GroupStore store = open(SMALL_SEGMENT_BYTES)) {
            store.startReclaiming(Reclaiming.PINS, List.of());
            appendBesideConsumed(store, 0, 10, 1);
            append(store, new StoreFeeder(store), 10, 4000);
            await(() -> store.status().storedPosition() == store.appliedPosition());
            Files.write(
                    disk.resolve("ballast"),
                    new byte[(int) disk.toFile().getUsableSpace() - (8 << 20)]);

            append(store, new StoreFeeder(store), 4000, 5000);
            await(() -> store.status().storedPosition() == store.appliedPosition());
            store.reclaim(Long.MAX_VALUE, Map.of(QUEUE, Long.MAX_VALUE));
            new StoreFeeder(store).commit();

            await(() -> store.reclaimStatus().freedBytes() > 2 << 20);
        }
    }

    @Test
    void opensOnAFullDisk() throws IOException {
        int written;
        try (GroupStore store = open(SEGMENT_BYTES)) {
            written = append(store, new StoreFeeder(store), 0, 2000);
        }
        Path ballast = disk.resolve("ballast");
        fill(ballast);
        try (GroupStore store = open(SEGMENT_BYTES)) {
            StoreFeeder.applyRemaining(store);
            check(store, written);
        }
        Files.delete(ballast);
        try (GroupStore store = open(SEGMENT_BYTES)) {
            StoreFeeder.applyRemaining(store);
            written = append(store, new StoreFeeder(store), written, written + 100);
            check(store, written);
        }
    }

    @Test
    @Tag("full")
    @Tag("storage")
    void reclaimsOnceThereIsRoomForOneRewrite() throws IOException {
        try (GroupStore store = open(SMALL_SEGMENT_BYTES)) {
            int unread = 1000;
            appendBesideConsumed(store, 0, unread, 9);
            await(() -> store.status().storedPosition() == store.status().appliedPosition());
            Path spare = Files.write(disk.resolve("spare"), new byte[SMALL_SEGMENT_BYTES]);
            fill(disk.resolve("ballast"));
            store.startReclaiming(Reclaiming.PINS, List.of());
            await(() ->
                    String.valueOf(store.reclaimStatus().problem()).contains("free disk space"));
            check(store, unread);

            Files.delete(spare);
            await(() ->
                    disk.toFile().getUsableSpace() > 7 << 20
                            && store.reclaimStatus().problem() == null);
            check(store, unread);
            Reclaiming.scrub(store);
        }
    }

    @Test
    @Tag("full")
    @Tag("storage")
    void segmentsStayWithinOneAndAHalfTimesTheRetainedBytes() throws Exception {
        resize(256);
        int segmentBytes = 4 << 20;
        try (GroupStore store = open(segmentBytes)) {
            store.startReclaiming(Reclaiming.PINS, List.of());
            appendBesideConsumed(store, 0, 60_000, 1);
            await(() -> store.status().storedPosition() == store.status().appliedPosition());
            double limit = 1.5 * store.queue(QUEUE).bytesFrom(0) + 3 * segmentBytes;
            Reclaiming.await(store, () -> segmentBytesOf(store) <= limit);
            check(store, 60_000);
        }
    }

    @Test
    @Tag("full")
    @Tag("storage")
    void passesMoreThanTheDiskHoldsWithDefaultSettings() throws Exception {
        resize(1430);
        try (GroupStore store =
                LmdbGroupStore.open(
                        new GroupName("full"), disk.resolve("group"), StoreSettings.of(Map.of()))) {
            store.startReclaiming(Reclaiming.PINS, List.of());
            for (int unread = 0; unread < 16_000; unread += 100) {
                // The broker likewise admits no message while the disk is at its reserve.
                Reclaiming.await(
                        store,
                        () -> disk.toFile().getUsableSpace() > disk.toFile().getTotalSpace() / 20);
                appendBesideConsumed(store, unread, unread + 100, 100);
            }
            long limit = disk.toFile().getTotalSpace() / 8;
            Reclaiming.await(store, () -> segmentBytesOf(store) < limit);
            check(store, 16_000);
        }
    }

    private static long segmentBytesOf(GroupStore store) {
        return ((LmdbGroupStore) store).sources().segments().bytesOnDisk();
    }

    private void resize(int mebibytes) throws Exception {
        assertTrue(run("mount", "-o", "remount,size=" + mebibytes + "m", disk.toString()));
    }

    /** Appends messages that stay, each followed by some that are then deleted. */
    private static void appendBesideConsumed(GroupStore store, int from, int to, int consumedEach) {
        StoreFeeder feed = new StoreFeeder(store);
        ByteBuffer consumed = StoreFeeder.bytes(body(0));
        for (int i = from; i < to; i++) {
            feed.message(QUEUE, body(i), i);
            for (int j = 0; j < consumedEach; j++) {
                feed.message(CONSUMED, 0, consumed);
            }
            if (i % 10 == 9) {
                feed.commit();
            }
        }
        store.reclaim(Long.MAX_VALUE, Map.of(CONSUMED, Long.MAX_VALUE));
        feed.commit();
    }

    private static int append(GroupStore store, StoreFeeder feed, int from, int to) {
        for (int i = from; i < to; i++) {
            feed.message(QUEUE, body(i));
            feed.commit();
        }
        assertEquals(to, store.queue(QUEUE).nextOffset());
        return to;
    }

    private static String body(int i) {
        return i + " " + "x".repeat(1000);
    }

    /**
     * Appends messages until the journal rejects one for lack of space, and returns the total
     * number written.
     */
    private static int appendUntilRefused(GroupStore store, StoreFeeder feed, int from) {
        for (int i = from; i < 1_000_000; i++) {
            feed.message(QUEUE, body(i));
            LogFrame frame = feed.frame();
            try {
                store.log().append(List.of(frame), () -> {});
            } catch (WaystationException refused) {
                assertEquals(Category.RETRY, refused.category(), refused.getMessage());
                return i;
            }
            feed.apply(frame);
        }
        throw new AssertionError("never refused");
    }

    private static void check(GroupStore store, int count) {
        List<String> found = StoreReads.queue(store, QUEUE, 0);
        assertEquals(count, found.size());
        for (int i = 0; i < count; i++) {
            assertEquals(i + "=" + body(i), found.get(i));
        }
    }

    /** Fills all free space on the disk. */
    private static void fill(Path ballast) throws IOException {
        try (var file = Files.newByteChannel(ballast, Set.of(CREATE, WRITE))) {
            for (int size = 1 << 20; size >= 4096; ) {
                try {
                    ByteBuffer bytes = ByteBuffer.allocate(size);
                    while (bytes.hasRemaining()) {
                        file.write(bytes);
                    }
                } catch (IOException full) {
                    size /= 2;
                }
            }
        }
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline, "waited too long");
            LockSupport.parkNanos(1_000_000);
        }
    }
}
