package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.powercut.DiskOperation;
import io.waystation.store.lmdb.powercut.RecordingFiles;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

final class JournalTest {
    private static final Path DIRECTORY = Path.of("/data/journal");
    private static final int FILE = 64 << 10;
    private static final JournalSettings SETTINGS = new JournalSettings(FILE, FILE, 8 * FILE, 4, 0);

    private final RecordingFiles files = new RecordingFiles();
    private Journal journal = open();

    private Journal open() {
        return Journal.open(DIRECTORY, files, SETTINGS, Runnable::run);
    }

    @Test
    void anEmptyJournalStartsAtIndexOne() {
        assertEquals(new LogBounds(1, 0, Term.NONE, 0, 0), journal.bounds());
        assertEquals(0, journal.forcedIndex());
        assertNull(journal.read(0));
        assertNull(journal.read(1));
        assertEquals(-1, journal.indexOf(0));
    }

    @Test
    void readsBackAppendedFrames() {
        List<LogFrame> frames = appendRecords(40, 3000);

        assertHolds(frames);
        assertEquals(0, journal.forcedIndex());
        assertEquals(40, journal.force());
    }

    @Test
    void keepsFramesAfterReopening() {
        List<LogFrame> frames = appendRecords(40, 3000);
        journal.close();
        journal = open();

        assertHolds(frames);
        assertEquals(40, journal.forcedIndex());
        frames.add(append(Frames.next(journal.bounds(), 10)));
        assertHolds(frames);
    }

    @Test
    void keepsFramesAfterKill() {
        List<LogFrame> frames = appendRecords(40, 3000);
        journal = open();
        frames.add(append(Frames.next(journal.bounds(), 10)));
        journal = open();

        assertHolds(frames);
    }

    @Test
    void refusesAppendWithGap() {
        appendRecords(2, 100);
        LogBounds bounds = journal.bounds();

        assertRefused(Category.ERROR, Frames.record(4, bounds.endPosition(), 0, 10));
        assertRefused(Category.ERROR, Frames.record(3, bounds.endPosition() + 1, 0, 10));
        assertRefused(Category.ERROR, Frames.configuration(3, 0));
        assertEquals(bounds, journal.bounds());
    }

    @Test
    void appendsManyFramesAtOnceOverSeveralFiles() {
        List<LogFrame> frames = new ArrayList<>();
        long position = 0;
        for (int index = 1; index <= 700; index++) {
            LogFrame frame =
                    index % 3 == 0
                            ? Frames.configuration(index, 1, index, 2, 3)
                            : Frames.record(index, position, 0, index % 400);
            frames.add(frame);
            position = Frames.endOf(frame, position);
        }
        journal.append(frames);
        assertHolds(frames);
        journal = open();
        assertHolds(frames);
    }

    @Test
    void acceptsFrameLargerThanFile() {
        List<LogFrame> frames = appendRecords(3, 100);
        frames.add(append(Frames.next(journal.bounds(), 3 * FILE)));
        frames.addAll(appendRecords(3, 100));
        assertHolds(frames);
        journal = open();
        assertHolds(frames);

        LogFrame tooLarge = Frames.next(journal.bounds(), 9 * FILE);
        assertRefused(Category.ERROR, tooLarge);
        assertHolds(frames);
    }

    @Test
    void doesNotModifyPayloadBuffers() {
        LogFrame frame = Frames.next(journal.bounds(), 100);
        int limit = frame.payload().limit();
        append(frame);
        assertEquals(0, frame.payload().position());
        assertEquals(limit, frame.payload().limit());
    }

    @Test
    void truncatesAtEveryIndex() {
        for (int kept = 0; kept <= 45; kept++) {
            journal.reset(1, 0);
            List<LogFrame> frames = appendRecords(45, 3000);
            journal.truncateSuffix(kept);
            assertEquals(kept, journal.bounds().lastIndex());
            assertNull(journal.read(kept + 1));
            frames = new ArrayList<>(frames.subList(0, kept));
            if (kept % 2 == 0) {
                journal = open();
            }
            frames.add(append(Frames.next(journal.bounds(), 700)));
            assertHolds(frames);
            journal = open();
            assertHolds(frames);
        }
    }

    @Test
    void truncatedFramesDoNotReappearAfterReopening() {
        List<LogFrame> frames = appendRecords(10, 3000);
        journal.force();
        journal.truncateSuffix(4);
        journal = open();
        assertHolds(frames.subList(0, 4));
        journal = open();
        assertHolds(frames.subList(0, 4));
    }

    @Test
    void aFailureAtAnyStepOfATruncationLeavesTheOldEndOrTheNew() {
        for (int step = 0; step < 40; step++) {
            journal.reset(1, 0);
            List<LogFrame> frames = appendRecords(40, 3000);
            AtomicInteger left = new AtomicInteger(step);
            files.failOn(operation -> left.getAndDecrement() <= 0, "Injected failure");
            boolean isDone = left.get() > 0;
            try {
                journal.truncateSuffix(7);
                isDone = true;
            } catch (WaystationException e) {
                isDone = false;
                assertEquals(Category.FATAL, e.category());
                assertRefused(Category.FATAL, Frames.record(8, 0, 0, 1));
            }
            files.failOn(operation -> false, "");
            journal = open();
            long last = journal.bounds().lastIndex();
            assertTrue(last == 7 || (last == 40 && !isDone), "ends at " + last);
            frames = new ArrayList<>(frames.subList(0, (int) last));
            frames.add(append(Frames.next(journal.bounds(), 700)));
            journal = open();
            assertHolds(frames);
        }
    }

    @Test
    void refusesToTruncateBeforeItsStart() {
        appendRecords(60, 3000);
        journal.force();
        journal.recycle(40);
        long first = journal.bounds().firstIndex();
        assertTrue(first > 2);
        WaystationException error =
                assertThrows(WaystationException.class, () -> journal.truncateSuffix(first - 2));
        assertEquals(Category.ERROR, error.category());
        journal.truncateSuffix(first - 1);
        assertEquals(first - 1, journal.bounds().lastIndex());
    }

    @Test
    void restartsAtGivenIndexAndPositionAfterReset() {
        appendRecords(40, 3000);
        journal.reset(1000, 5_000_000);
        LogBounds empty = new LogBounds(1000, 999, Term.NONE, 5_000_000, 5_000_000);
        assertEquals(empty, journal.bounds());
        journal = open();
        assertEquals(empty, journal.bounds());
        List<LogFrame> frames = appendRecords(40, 3000);
        assertEquals(1000, frames.getFirst().index());
        journal = open();
        assertHolds(frames);
    }

    @Test
    void recyclesAndReusesObsoleteFiles() {
        List<LogFrame> frames = appendRecords(60, 3000);
        journal.force();
        journal.recycle(1);
        assertEquals(1, journal.bounds().firstIndex());
        long createdAfterWarmUp = 0;
        for (int round = 0; round < 20; round++) {
            if (round == 3) {
                createdAfterWarmUp = filesCreated();
            }
            frames.addAll(appendRecords(20, 3000));
            journal.force();
            journal.recycle(journal.bounds().lastIndex());
        }
        long first = journal.bounds().firstIndex();
        assertTrue(first > 440, "starts at " + first);
        assertNull(journal.read(first - 1));
        assertHolds(frames.subList((int) first - 1, frames.size()));
        assertTrue(journal.bytesInUse() <= 2L * FILE);
        assertEquals(createdAfterWarmUp, filesCreated());
        journal = open();
        assertHolds(frames.subList((int) first - 1, frames.size()));
    }

    private long filesCreated() {
        return files.operations().stream()
                .filter(operation -> operation instanceof DiskOperation.Create)
                .count();
    }

    /**
     * Recycles a journal file while it is being fsynced. The file's frames were fsynced earlier, so
     * this fsync covers only its trailer block.
     */
    @Test
    void toleratesRecyclingDuringFsync() {
        journal.close();
        JournalSettings settings = new JournalSettings(FILE, FILE, 8 * FILE, 1, 0);
        journal = Journal.open(DIRECTORY, files, settings, Runnable::run);
        appendRecords(1, FILE / 2);
        journal.force();
        appendRecords(1, FILE / 2);
        files.failOn(
                operation -> {
                    if (operation.path().endsWith(FileNames.live(1))) {
                        journal.recycle(2);
                    }
                    return false;
                },
                "");
        assertEquals(2, journal.force());
        assertEquals(2, journal.bounds().firstIndex());
    }

    @Test
    void neverRecyclesUnsyncedFrames() {
        appendRecords(60, 3000);
        journal.recycle(61);
        assertEquals(1, journal.bounds().firstIndex());
    }

    @Test
    void refusesAppendsWhenFullAndResumesAfterRecycling() {
        List<LogFrame> frames = new ArrayList<>();
        WaystationException error =
                assertThrows(
                        WaystationException.class,
                        () -> {
                            while (true) {
                                frames.add(append(Frames.next(journal.bounds(), 9000)));
                            }
                        });
        assertEquals(Category.RETRY, error.category());
        assertHolds(frames);
        assertTrue(journal.bytesInUse() > 7L * FILE && journal.bytesInUse() <= journal.bytesMax());

        journal.force();
        journal.recycle(20);
        frames.add(append(Frames.next(journal.bounds(), 9000)));
        assertHolds(frames.subList((int) journal.bounds().firstIndex() - 1, frames.size()));
    }

    @Test
    void refusesAppendsOnFullDiskAndResumesWhenSpaceIsFreed() {
        files.limit(5L * FILE);
        List<LogFrame> frames = new ArrayList<>();
        WaystationException error =
                assertThrows(
                        WaystationException.class,
                        () -> {
                            while (true) {
                                frames.add(append(Frames.next(journal.bounds(), 9000)));
                            }
                        });
        assertEquals(Category.RETRY, error.category());
        assertTrue(String.valueOf(error.getMessage()).contains("Disk full"), error::getMessage);
        assertHolds(frames);
        assertEquals(frames.size(), journal.force());
        journal = open();
        assertHolds(frames);

        files.limit(Long.MAX_VALUE);
        frames.add(append(Frames.next(journal.bounds(), 9000)));
        assertHolds(frames);
    }

    @Test
    void reservesDiskSpaceForLmdb() {
        files.limit(20L * FILE);
        journal.close();
        JournalSettings settings = new JournalSettings(FILE, FILE, 18 * FILE, 2, 15 * FILE);
        journal = Journal.open(DIRECTORY, files, settings, Runnable::run);
        assertThrows(WaystationException.class, () -> appendRecords(1000, 3000));
        assertTrue(files.usableBytes(DIRECTORY) >= 15L * FILE);
    }

    @Test
    void rollsBackAppendOnFullDisk() {
        List<LogFrame> frames = appendRecords(3, 300);
        files.failOn(
                operation ->
                        operation instanceof DiskOperation.Write
                                && operation.path().toString().contains("journal-"),
                "No space left on device");
        assertRefused(Category.RETRY, Frames.next(journal.bounds(), 300));
        files.failOn(operation -> false, "");
        assertHolds(frames);
        frames.addAll(appendRecords(3, 300));
        assertHolds(frames);
        journal = open();
        assertHolds(frames);
    }

    @Test
    void refusesAllWritesAfterFailedFsync() {
        List<LogFrame> frames = appendRecords(3, 300);
        files.failOn(operation -> operation instanceof DiskOperation.Force, "Input/output error");
        WaystationException error = assertThrows(WaystationException.class, journal::force);
        assertEquals(Category.FATAL, error.category());
        files.failOn(operation -> false, "");
        assertThrows(WaystationException.class, journal::force);
        assertRefused(Category.FATAL, Frames.next(journal.bounds(), 10));
        assertThrows(WaystationException.class, () -> journal.truncateSuffix(1));
        assertThrows(WaystationException.class, () -> journal.reset(1, 0));
        assertEquals(0, journal.forcedIndex());
        assertHolds(frames);
        journal.close();
        journal = open();
        assertHolds(frames);
    }

    @Test
    void refusesAfterClose() {
        journal.close();
        journal.close();
        assertRefused(Category.FATAL, Frames.record(1, 0, 0, 1));
    }

    @Test
    void persistsMetadata() {
        assertNull(journal.meta().get("vote"));
        journal.meta().put("vote", new byte[] {1, 2, 3});
        journal.meta().put("Peers-2", new byte[0]);
        journal.meta().put("vote", new byte[] {4});
        journal.reset(7, 7);
        journal = open();
        assertArrayEquals(new byte[] {4}, journal.meta().get("vote"));
        assertArrayEquals(new byte[0], journal.meta().get("Peers-2"));
        assertThrows(WaystationException.class, () -> journal.meta().put("../x", new byte[1]));
        assertThrows(WaystationException.class, () -> journal.meta().put("long", new byte[70_000]));
    }

    @Test
    void detectsCorruptFrameOnRead() throws IOException {
        appendRecords(3, 300);
        Path file = DIRECTORY.resolve(FileNames.live(1));
        try (JournalFile open = files.open(file)) {
            open.write(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {9})}, 1, 4096 + 200);
        }
        WaystationException error = assertThrows(WaystationException.class, () -> journal.read(1));
        assertEquals(Category.FATAL, error.category());
        assertThrows(WaystationException.class, () -> journal.forEachFrom(1, frame -> {}));
        assertNotNull(journal.read(2));
    }

    @Test
    void preallocatesNextFile() {
        Queue<Runnable> background = new ArrayDeque<>();
        journal.close();
        journal = Journal.open(DIRECTORY, files, SETTINGS, background::add);
        while (!background.isEmpty()) {
            background.remove().run();
        }
        files.limit(0);
        int file = 0;
        while (file < FILE) {
            append(Frames.next(journal.bounds(), 9000));
            file += 9000;
        }
        assertTrue(files.list(DIRECTORY).contains(FileNames.live(2)));
    }

    private void assertRefused(Category category, LogFrame frame) {
        WaystationException error =
                assertThrows(WaystationException.class, () -> journal.append(List.of(frame)));
        assertEquals(category, error.category());
    }

    private LogFrame append(LogFrame frame) {
        journal.append(List.of(frame));
        return frame;
    }

    private List<LogFrame> appendRecords(int count, int bodyLength) {
        List<LogFrame> frames = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            frames.add(append(Frames.next(journal.bounds(), bodyLength)));
        }
        return frames;
    }

    private void assertHolds(List<LogFrame> frames) {
        LogBounds bounds = journal.bounds();
        assertEquals(frames.getFirst().index(), bounds.firstIndex());
        assertEquals(frames.getLast().index(), bounds.lastIndex());
        long position = bounds.startPosition();
        for (LogFrame frame : frames) {
            LogFrame actual = journal.read(frame.index());
            assertNotNull(actual);
            Frames.assertSame(frame, actual);
            long end = Frames.endOf(frame, position);
            if (end > position) {
                assertEquals(frame.index(), journal.indexOf(position));
                assertEquals(frame.index(), journal.indexOf(end - 1));
            }
            position = end;
        }
        assertEquals(position, bounds.endPosition());
        List<LogFrame> visited = new ArrayList<>();
        journal.forEachFrom(bounds.firstIndex(), visited::add);
        assertEquals(frames.size(), visited.size());
    }
}
