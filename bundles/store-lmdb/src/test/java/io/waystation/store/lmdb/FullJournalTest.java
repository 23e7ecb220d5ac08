package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests that a full journal refuses frames only if a flush can make room for them. */
final class FullJournalTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final int JOURNAL_BYTES = 128 << 10;
    private static final int FRAMES = 50;
    private static final String BODY = "x".repeat(10_000);

    @Test
    void unappliedFramesNeverBlockTheFrameThatReleasesThem(@TempDir Path directory) {
        try (LmdbGroupStore store = open(directory)) {
            StoreFeeder feed = new StoreFeeder(store);
            for (int i = 0; i < FRAMES; i++) {
                feed.message(QUEUE, BODY, i);
                store.log().append(List.of(feed.frame()), () -> {});
            }
            assertTrue(store.sources().journal().bytesInUse() > JOURNAL_BYTES);
        }
        try (LmdbGroupStore store = open(directory)) {
            assertEquals(FRAMES, store.log().bounds().lastIndex());
        }
    }

    @Test
    void unflushedFramesDoNotExceedTheLimit(@TempDir Path directory) {
        try (LmdbGroupStore store = open(directory)) {
            StoreFeeder feed = new StoreFeeder(store);
            WaystationException full =
                    assertThrows(
                            WaystationException.class,
                            () -> {
                                for (int i = 0; i < FRAMES; i++) {
                                    feed.message(QUEUE, BODY);
                                    LogFrame frame = feed.frame();
                                    store.log().append(List.of(frame), () -> {});
                                    feed.apply(frame);
                                }
                            });
            assertEquals(Category.RETRY, full.category());
            assertTrue(store.sources().journal().bytesInUse() <= JOURNAL_BYTES);
        }
    }

    private static LmdbGroupStore open(Path directory) {
        return LmdbGroupStore.open(
                new GroupName("full"),
                directory.resolve("group"),
                StoreSettings.of(
                        Map.of(
                                "store.flush", "async",
                                "store.lmdb.intervalMs", "600000",
                                "store.journal.fileBytes", "65536",
                                "store.journal.firstFileBytes", "65536",
                                "store.journal.bytesMax", "" + JOURNAL_BYTES)));
    }
}
