package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Counts the files that operations map in a store of 1,000 segments with one record each. */
@Tag("full")
@Tag("storage")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ManySegmentsTest {
    private static final int SEGMENTS = 1_000;
    private static final int YOUNG_FROM = 700;

    /** Twice the binary logarithm of the segment count, and the two ends of the log. */
    private static final int PROBES_MAX = 22;

    private static final long STEADY = MessageEntry.queue(1, 0);
    private static final long YOUNG = MessageEntry.queue(2, 0);
    private static final long EXPIRED = MessageEntry.queue(3, 0);

    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    @TempDir
    static Path directory;

    private final LmdbGroupStore store = open();

    @BeforeAll
    static void fill() {
        try (LmdbGroupStore store = open()) {
            StoreFeeder feed = new StoreFeeder(store);
            feed.message(EXPIRED, "expired");
            for (int i = 0; i < SEGMENTS; i++) {
                feed.message(STEADY, "steady", i);
                if (i >= YOUNG_FROM) {
                    feed.message(YOUNG, "young");
                }
                if (i == 1) {
                    store.trim(store.status().appliedPosition());
                }
                feed.commit();
                while (store.status().storedPosition() < store.status().appliedPosition()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                }
            }
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void openingMapsOnlyTheNewestSegment() throws IOException {
        assertTrue(store.sources().segments().all().length >= SEGMENTS - 2);
        assertMappedAtMost(1);
    }

    @Test
    void aLaggingConsumerFindsItsOffsetInFewSegments() throws IOException {
        QueueIndex.Limits one = new QueueIndex.Limits(1, 100, 1);
        assertEquals(11, StoreFixture.read(store.queue(STEADY), 10, one).nextOffset());
        assertMappedAtMost(PROBES_MAX);
    }

    @Test
    void aYoungQueueFindsItsStartInFewSegments() throws IOException {
        assertEquals(0, store.queue(YOUNG).minOffset());
        assertMappedAtMost(PROBES_MAX);
    }

    @Test
    void idleSegmentsAreUnmappedAndATrimDoesNotSearchThemAgain() throws IOException {
        assertEquals(1, store.queue(EXPIRED).minOffset());
        while (mapped() > 1) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }

        store.trim(store.queue(STEADY).positionFrom(2));

        assertEquals(1, store.queue(EXPIRED).minOffset());
        assertEquals(2, store.queue(STEADY).minOffset());
        assertMappedAtMost(PROBES_MAX);
    }

    private static void assertMappedAtMost(int segments) throws IOException {
        long mapped = mapped();
        assertTrue(mapped <= segments, mapped + " segments are mapped");
    }

    private static long mapped() throws IOException {
        String segments = directory.toRealPath().resolve("segments").toString();
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"))) {
            return mappings.filter(line -> line.contains(segments) && line.endsWith("data.mdb"))
                    .count();
        }
    }

    private static LmdbGroupStore open() {
        StoreSettings usual = StoreSettings.of(Map.of());
        return LmdbGroupStore.open(
                new GroupName("test"),
                directory,
                new StoreSettings(
                        FlushMode.ASYNC,
                        usual.flushIntervalMs(),
                        /* segmentBytes= */ 1,
                        usual.tailBytes(),
                        usual.lmdbBytes(),
                        /* lmdbIntervalMs= */ 5,
                        usual.stateBytesMax(),
                        usual.journal()));
    }
}
