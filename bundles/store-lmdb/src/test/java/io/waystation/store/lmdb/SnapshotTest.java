package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.PowerCutScript.Entry;
import io.waystation.store.lmdb.env.Directories;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Takes snapshots of a store during writes and trims, then opens and fully verifies them. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class SnapshotTest {
    private static final long SEED = 5;
    private static final int SNAPSHOTS = 3;
    private static final int FRAMES_BETWEEN = 200;

    @TempDir Path directory;
    private final PowerCutOracle oracle = new PowerCutOracle(SEED);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean stopped;

    private LmdbGroupStore open() {
        return open(directory.resolve("group"));
    }

    private static LmdbGroupStore open(Path store) {
        return PowerCutWriter.open(store, "async", LmdbGroupStore.JOURNAL_ON_DISK);
    }

    @Test
    void capturesConsistentPointInTime() throws InterruptedException {
        try (LmdbGroupStore store = open()) {
            PowerCutVerifier.verifyRecovery(store, oracle);
            Thread writer = new Thread(() -> writeAll(store));
            writer.start();
            for (int i = 0; i < SNAPSHOTS; i++) {
                long before = store.appliedIndex();
                RetentionTest.await(() ->
                        failure.get() != null || store.appliedIndex() > before + FRAMES_BETWEEN);
                check(store, directory.resolve("copy" + i));
            }
            stopped = true;
            writer.join();
            assertNull(failure.get());
            assertTrue(store.status().trimmedPosition() > 0);
            PowerCutVerifier.verifyContent(store, oracle);
        }
    }

    /**
     * Takes a snapshot and checks that it contains at least the frames that were applied before it
     * started.
     */
    private void check(LmdbGroupStore store, Path copy) {
        long appliedBefore = store.appliedIndex();
        store.snapshot(copy);
        PowerCutOracle expected;
        synchronized (oracle) {
            expected = oracle.copy();
        }
        expected.onEvent("durable " + appliedBefore);
        expected.onEvent(PowerCutRecording.POWER_CUT);
        PowerCutVerifier.verifyImage(copy, expected, OmittedSafeguard.NONE);
    }

    private void writeAll(LmdbGroupStore store) {
        try {
            while (!stopped) {
                synchronized (oracle) {
                    oracle.onEvent("append 2");
                    List<LogFrame> frames =
                            oracle.script().last(2).stream().map(Entry::frame).toList();
                    PowerCutWriter.append(store, frames, () -> {});
                    PowerCutVerifier.apply(store, oracle.script(), oracle.script().lastIndex());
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
        stopped = true;
        writer.join();
        assertNull(failure.get());
    }

    @Test
    void refusesExistingTargetAndLeavesNoTemporaryFiles() throws IOException {
        Path copy = directory.resolve("copy");
        try (LmdbGroupStore store = open()) {
            // Simulate the leftovers of an interrupted snapshot.
            Files.createDirectories(directory.resolve("copy.new").resolve("state"));
            store.snapshot(copy);
            assertThrows(WaystationException.class, () -> store.snapshot(copy));
        }
        assertEquals(List.of(copy, directory.resolve("group")), Directories.list(directory));
    }

    /**
     * A snapshot must include segments that retention has dropped but not yet deleted. The state
     * environment is copied first and may still list them.
     */
    @Test
    void includesSegmentsDroppedButNotYetDeleted() throws InterruptedException {
        Path copy = directory.resolve("copy");
        try (LmdbGroupStore store = open()) {
            writeMoreSegmentsThan(2, store);
            store.sources().segments().dropBefore(Long.MAX_VALUE, segment -> {});
            store.snapshot(copy);
        }
        open(copy).close();
    }

    @Test
    void reportsAMissingSegmentAndRefusesSnapshots() {
        try (LmdbGroupStore store = open()) {
            // Not the script, whose trims could leave the second segment as the active one.
            StoreFeeder feed = new StoreFeeder(store);
            while (store.sources().segments().all().length <= 3) {
                feed.message(MessageEntry.queue(1, 0), "x".repeat(1_000));
                feed.commit();
            }
        }
        Path missing = Directories.list(directory.resolve("group").resolve("segments")).get(1);
        Directories.delete(missing);
        try (GroupStore store = open()) {
            assertTrue(store.damage().orElseThrow().problem().contains(missing.toString()));
            assertThrows(
                    StoreDamagedException.class, () -> store.snapshot(directory.resolve("copy")));
        }
    }

    @Test
    void refusesToOpenAStoreWhoseJournalIsMissingUnlessItIsACopy() throws InterruptedException {
        Path copy = directory.resolve("copy");
        try (LmdbGroupStore store = open()) {
            writeMoreSegmentsThan(1, store);
            store.snapshot(copy);
        }
        open(copy).close();
        Directories.delete(copy.resolve("journal"));
        Directories.delete(directory.resolve("group").resolve("journal"));
        for (Path lacking : List.of(copy, directory.resolve("group"))) {
            WaystationException refused =
                    assertThrows(WaystationException.class, () -> open(lacking));
            assertTrue(String.valueOf(refused.getMessage()).contains("journal is missing"));
        }
    }
}
