package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.segment.Segment;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tests that trimmed data is deleted from the disk a segment at a time, and stays deleted after a
 * restart.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class RetentionTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final int FRAMES = 600;
    private static final long TIMEOUT_NS = 180_000_000_000L;

    @TempDir Path directory;

    private LmdbGroupStore open() {
        return LmdbGroupStore.open(
                new GroupName("retention"),
                directory.resolve("group"),
                StoreSettings.of(
                        Map.of(
                                "store.flush", "async",
                                "store.segment.bytes", "1048576",
                                "store.lmdb.bytes", "65536",
                                "store.lmdb.intervalMs", "10")));
    }

    @Test
    void freesDiskSpaceBySegment() {
        long kept;
        try (LmdbGroupStore store = open()) {
            StoreFeeder feed = new StoreFeeder(store);
            fill(feed, 0, FRAMES);
            await(() -> store.status().storedPosition() == store.status().appliedPosition());
            long before = store.sources().segments().bytesOnDisk();
            assertTrue(store.sources().segments().all().length > 4, "segments");

            kept = store.finder().positionKeeping(before / 3);
            assertTrue(kept > 0 && kept < store.status().appliedPosition(), "kept " + kept);
            store.trim(kept);
            fill(feed, FRAMES, FRAMES + 1);

            await(() -> store.sources().segments().all()[0].basePosition() == kept);
            await(() -> store.sources().segments().bytesOnDisk() < before);
            assertEquals(kept, store.log().bounds().startPosition());
            check(store);
        }
        try (LmdbGroupStore store = open()) {
            assertEquals(kept, store.status().trimmedPosition());
            assertEquals(kept, store.log().bounds().startPosition());
            check(store);
        }
    }

    @Test
    void reportsBytesAndOffsetsFreedByTrim() {
        try (LmdbGroupStore store = open()) {
            fill(new StoreFeeder(store), 0, FRAMES);
            await(() -> store.status().storedPosition() == store.status().appliedPosition());
            await(() -> store.sources().segments().unsealed().isEmpty());
            Segment[] segments = store.sources().segments().all();
            long second = segments[1].basePosition();
            long third = segments[2].basePosition();
            assertEquals(
                    Stream.of(segments).mapToLong(Segment::bytesOnDisk).sum(),
                    store.sources().segments().bytesOnDisk(),
                    "the total includes what sealing has added");
            MessageFinder finder = store.finder();
            assertEquals(0, finder.bytesBefore(second - 1));
            assertEquals(segments[0].bytesOnDisk(), finder.bytesBefore(second));
            assertEquals(second, finder.positionFreeing(segments[0].bytesOnDisk()));
            assertEquals(third, finder.positionFreeing(segments[0].bytesOnDisk() + 1));

            QueueIndex queue = store.queue(QUEUE);
            long offset = queue.offsetFrom(second);
            assertTrue(
                    queue.positionFrom(offset - 1) < second
                            && second <= queue.positionFrom(offset));
            assertEquals(Long.MAX_VALUE, queue.positionFrom(FRAMES));
            store.trim(second);
            assertEquals(offset, queue.minOffset());
            assertEquals(third, finder.positionFreeing(1));
        }
    }

    private static void fill(StoreFeeder feed, int from, int to) {
        for (int i = from; i < to; i++) {
            feed.at(1000 + i).message(QUEUE, i + " " + "x".repeat(10_000), 5);
            feed.commit();
        }
    }

    private static void check(GroupStore store) {
        long min = store.queue(QUEUE).minOffset();
        assertTrue(min > 0);
        List<String> found = StoreReads.queue(store, QUEUE, 0);
        assertEquals(FRAMES + 1 - min, found.size());
        assertTrue(found.getFirst().startsWith(min + "=" + min + " "));
        assertEquals(found.size(), StoreReads.key(store, 5, 0, Long.MAX_VALUE).size());
        assertEquals(1000 + min, store.finder().earliestStoreTimeMs());
        assertEquals(min, store.queue(QUEUE).offsetAt(0));
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline, "waited too long");
            LockSupport.parkNanos(1_000_000);
        }
    }
}
