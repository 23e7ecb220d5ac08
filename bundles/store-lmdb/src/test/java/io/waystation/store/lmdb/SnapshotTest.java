package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.WaystationException;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.store.lmdb.CutScript.Entry;
import io.waystation.store.lmdb.env.Folders;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Snapshots of a store that is written and trimmed meanwhile, restored and compared in full. */
@SuppressWarnings("NullAway.Init") // JUnit sets the folder
final class SnapshotTest {
    private static final long SEED = 5;
    private static final int SNAPSHOTS = 3;
    private static final int FRAMES_BETWEEN = 200;

    @TempDir Path folder;
    private final CutTruth truth = new CutTruth(SEED);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean isOver;

    private LmdbGroupStore open() {
        return open(folder.resolve("group"));
    }

    private static LmdbGroupStore open(Path store) {
        return CutWriter.open(store, "async", LmdbGroupStore.JOURNAL_ON_DISK);
    }

    @Test
    void isTheStoreAsOfOneMoment() throws InterruptedException {
        try (LmdbGroupStore store = open()) {
            CutCheck.settle(store, truth);
            Thread writer = new Thread(() -> writeAll(store));
            writer.start();
            for (int i = 0; i < SNAPSHOTS; i++) {
                long before = store.appliedIndex();
                RetentionTest.await(
                        () ->
                                failure.get() != null
                                        || store.appliedIndex() > before + FRAMES_BETWEEN);
                check(store, folder.resolve("copy" + i));
            }
            isOver = true;
            writer.join();
            assertNull(failure.get());
            assertTrue(store.status().trimmedPosition() > 0);
            CutCheck.all(store, truth);
        }
    }

    /** A snapshot holds at least what was applied before it was begun. */
    private void check(LmdbGroupStore store, Path copy) {
        long least = store.appliedIndex();
        store.snapshot(copy);
        CutTruth then;
        synchronized (truth) {
            then = truth.copy();
        }
        then.note("durable " + least);
        then.note(CutRecording.POWER_CUT);
        CutCheck.image(copy, then, CutFault.NONE);
    }

    private void writeAll(LmdbGroupStore store) {
        try {
            while (!isOver) {
                synchronized (truth) {
                    truth.note("append 2");
                    List<LogFrame> frames =
                            truth.script().last(2).stream().map(Entry::frame).toList();
                    CutWriter.append(store, frames, () -> {});
                    CutCheck.apply(store, truth.script(), truth.script().lastIndex());
                }
            }
        } catch (RuntimeException | AssertionError failed) {
            failure.set(failed);
        }
    }

    private void writeMoreSegmentsThan(int count, LmdbGroupStore store)
            throws InterruptedException {
        Thread writer = new Thread(() -> writeAll(store));
        writer.start();
        RetentionTest.await(
                () -> failure.get() != null || store.sources().segments().all().length > count);
        isOver = true;
        writer.join();
        assertNull(failure.get());
    }

    @Test
    void refusesATargetThatIsThereAndLeavesNothingBeside() throws IOException {
        Path copy = folder.resolve("copy");
        try (LmdbGroupStore store = open()) {
            // What a snapshot leaves that was cut off.
            Files.createDirectories(folder.resolve("copy.new").resolve("state"));
            store.snapshot(copy);
            assertThrows(WaystationException.class, () -> store.snapshot(copy));
        }
        assertEquals(List.of(copy, folder.resolve("group")), Folders.list(folder));
    }

    /** The state is copied first, and knows of them. */
    @Test
    void holdsSegmentsThatWereDroppedButNotDeleted() throws InterruptedException {
        Path copy = folder.resolve("copy");
        try (LmdbGroupStore store = open()) {
            writeMoreSegmentsThan(2, store);
            store.sources().segments().dropBefore(Long.MAX_VALUE, segment -> {});
            store.snapshot(copy);
        }
        open(copy).close();
    }

    @Test
    void reportsAMissingSegmentAndRefusesSnapshots() throws InterruptedException {
        try (LmdbGroupStore store = open()) {
            writeMoreSegmentsThan(3, store);
        }
        Path missing = Folders.list(folder.resolve("group").resolve("segments")).get(1);
        Folders.delete(missing);
        try (GroupStore store = open()) {
            assertTrue(store.damage().orElseThrow().problem().contains(missing.toString()));
            assertThrows(StoreDamagedException.class, () -> store.snapshot(folder.resolve("copy")));
        }
    }

    @Test
    void refusesToOpenAStoreWhoseJournalIsMissingUnlessItIsACopy() throws InterruptedException {
        Path copy = folder.resolve("copy");
        try (LmdbGroupStore store = open()) {
            writeMoreSegmentsThan(1, store);
            store.snapshot(copy);
        }
        open(copy).close();
        Folders.delete(copy.resolve("journal"));
        Folders.delete(folder.resolve("group").resolve("journal"));
        for (Path lacking : List.of(copy, folder.resolve("group"))) {
            WaystationException refused =
                    assertThrows(WaystationException.class, () -> open(lacking));
            assertTrue(String.valueOf(refused.getMessage()).contains("journal is missing"));
        }
    }
}
