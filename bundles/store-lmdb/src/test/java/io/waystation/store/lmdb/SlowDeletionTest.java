package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.GroupName;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentView;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Tests that the incremental truncation of a large segment before its deletion does not affect
 * readers or snapshots that still use the segment.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory and calls open()
final class SlowDeletionTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final int SEGMENT_MESSAGES = 33;
    private static final String TEXT = "x".repeat(1_000_000);

    @TempDir Path directory;
    private LmdbGroupStore store;
    private Segment first;

    private static LmdbGroupStore open(Path store) {
        return LmdbGroupStore.open(
                new GroupName("deletion"),
                store,
                StoreSettings.of(
                        Map.of("store.flush", "async", "store.segment.bytes", "33554432")));
    }

    @BeforeEach
    void open() {
        store = open(directory.resolve("group"));
        StoreFeeder feed = new StoreFeeder(store);
        for (int i = 0; i < 3 * SEGMENT_MESSAGES; i++) {
            feed.at(i).message(QUEUE, TEXT, i);
            feed.commit();
        }
        RetentionTest.await(() -> store.sources().segments().all().length > 1);
        first = store.sources().segments().all()[0];
        RetentionTest.await(first::isSealed);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void deleteFirst() {
        Path file =
                directory
                        .resolve("group/segments")
                        .resolve(Path.of(first.toString()).getFileName());
        assertTrue(Files.exists(file));
        store.trim(store.sources().segments().all()[1].basePosition());
        StoreFeeder feed = new StoreFeeder(store);
        feed.at(1_000).message(QUEUE, "last", 1);
        feed.commit();
        RetentionTest.await(() -> !Files.exists(file));
    }

    @Test
    void openViewRemainsReadableAfterDeletion() {
        try (SegmentView view = first.read()) {
            assertNotNull(view);
            deleteFirst();
            for (int index = 1; index <= SEGMENT_MESSAGES; index++) {
                assertNotNull(view.frame(index));
            }
        }
    }

    @Test
    void hardLinkedSnapshotStaysIntactAfterDeletion() {
        Path copy = directory.resolve("copy");
        store.snapshot(copy);
        deleteFirst();
        assertFalse(
                store.queue(QUEUE).minOffset() == 0, "the segment is deleted in the source store");
        try (LmdbGroupStore copied = open(copy)) {
            assertEquals(3 * SEGMENT_MESSAGES, StoreReads.queue(copied, QUEUE, 0).size());
        }
    }
}
