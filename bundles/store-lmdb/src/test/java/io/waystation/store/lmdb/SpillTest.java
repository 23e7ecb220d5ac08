package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests that frames that do not fit in the in-memory tail are read from the journal. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class SpillTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final int FRAMES = 400;
    private static final long TAIL_BYTES = 4 << 20;

    @TempDir Path directory;

    private LmdbGroupStore open() {
        return LmdbGroupStore.open(
                new GroupName("spill"),
                directory.resolve("group"),
                StoreSettings.of(
                        Map.of(
                                "store.flush", "async",
                                "store.tail.bytes", "" + TAIL_BYTES,
                                "store.lmdb.intervalMs", "600000",
                                "store.journal.fileBytes", "4194304")));
    }

    @Test
    void memoryIsBoundedWhileNothingIsApplied() {
        try (LmdbGroupStore store = open()) {
            appendAll(store);
            assertTrue(store.sources().tail().bytesInUse() <= TAIL_BYTES);
            checkFramesAndApply(store);
        }
        try (LmdbGroupStore store = open()) {
            assertEquals(FRAMES, StoreReads.queue(store, QUEUE, 0).size());
        }
    }

    @Test
    void memoryIsBoundedAfterReopening() {
        try (LmdbGroupStore store = open()) {
            appendAll(store);
        }
        try (LmdbGroupStore store = open()) {
            assertEquals(0, store.appliedIndex());
            assertTrue(store.sources().tail().bytesInUse() <= TAIL_BYTES);
            checkFramesAndApply(store);
        }
    }

    private static void appendAll(GroupStore store) {
        StoreFeeder feed = new StoreFeeder(store);
        for (int i = 0; i < FRAMES; i++) {
            feed.message(QUEUE, body(i), i);
            feed.append();
        }
    }

    private static String body(int i) {
        return i + " " + "x".repeat(40_000);
    }

    private static void checkFramesAndApply(GroupStore store) {
        for (int i = 0; i < FRAMES; i++) {
            LogFrame frame = store.log().read(i + 1);
            assertNotNull(frame);
            BatchRecord record = BatchRecord.of(frame.payload());
            assertTrue(record.isIntact());
            assertEquals(i + 1, store.log().indexOf(record.position() + 1));
        }
        StoreFeeder.applyRemaining(store);
        List<String> found = StoreReads.queue(store, QUEUE, 0);
        assertEquals(FRAMES, found.size());
        for (int i = 0; i < FRAMES; i++) {
            assertEquals(i + "=" + body(i), found.get(i));
        }
        assertEquals(1, StoreReads.key(store, FRAMES / 2, 0, Long.MAX_VALUE).size());
    }
}
