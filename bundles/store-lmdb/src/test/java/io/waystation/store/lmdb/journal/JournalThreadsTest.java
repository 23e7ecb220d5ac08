package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Tests concurrent use with real files: one thread appends while others fsync, recycle, read and
 * are interrupted.
 */
@Timeout(600)
final class JournalThreadsTest {
    private static final int FILE = 64 << 10;
    private static final JournalSettings SETTINGS =
            new JournalSettings(FILE, FILE / 2, 16 * FILE, 4, 0);
    private static final int FRAMES = 4000;
    private static final int LENGTH = 1000;

    private final Path directory;
    private final CountDownLatch started = new CountDownLatch(4);
    private volatile boolean isDone;

    JournalThreadsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void concurrentReadsReturnWrittenFrameOrNull() throws Exception {
        try (ExecutorService background = Executors.newSingleThreadExecutor();
                Journal journal =
                        Journal.open(directory, new ChannelFiles(), SETTINGS, background);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Long>> others = new ArrayList<>();
            others.add(threads.submit(untilDone(() -> journal.force())));
            others.add(threads.submit(untilDone(() -> recycle(journal))));
            others.add(threads.submit(untilDone(() -> read(journal))));
            others.add(threads.submit(untilDone(() -> readInterrupted(journal))));
            try {
                assertTrue(started.await(180, TimeUnit.SECONDS), "all threads have started");
                for (int index = 1; index <= FRAMES; index++) {
                    journal.append(List.of(Frames.next(journal.bounds(), LENGTH)));
                    while (journal.bytesInUse() > 12 * FILE) {
                        journal.force();
                        recycle(journal);
                    }
                }
            } finally {
                isDone = true;
            }
            for (Future<Long> other : others) {
                assertTrue(other.get(180, TimeUnit.SECONDS) > 0);
            }
        }
        try (Journal journal =
                Journal.open(directory, new ChannelFiles(), SETTINGS, Runnable::run)) {
            assertEquals(FRAMES, journal.bounds().lastIndex());
        }
    }

    private Callable<Long> untilDone(Callable<Long> call) {
        return () -> {
            call.call();
            started.countDown();
            long rounds = 1;
            while (!isDone) {
                call.call();
                rounds++;
            }
            return rounds;
        };
    }

    private static long recycle(Journal journal) {
        journal.recycle(journal.forcedIndex());
        return 0;
    }

    private static long read(Journal journal) {
        LogBounds bounds = journal.bounds();
        if (bounds.lastIndex() < bounds.firstIndex()) {
            return 0;
        }
        long index =
                ThreadLocalRandom.current().nextLong(bounds.firstIndex(), bounds.lastIndex() + 1);
        LogFrame frame = journal.read(index);
        if (frame == null) {
            assertTrue(index < journal.bounds().firstIndex(), "no frame " + index);
            return 0;
        }
        long position = (index - 1) * frame.payload().remaining();
        Frames.assertSame(Frames.record(index, position, 0, LENGTH), frame);
        long found = journal.indexOf(position);
        assertTrue(found == index || index < journal.bounds().firstIndex(), "found " + found);
        return index;
    }

    private static long readInterrupted(Journal journal) {
        Thread.currentThread().interrupt();
        long read = read(journal);
        assertTrue(Thread.interrupted() || read == 0);
        return read;
    }

    @Test
    void interruptDoesNotFailOperations() throws Exception {
        ChannelFiles files = new ChannelFiles();
        try (Journal journal = Journal.open(directory, files, SETTINGS, Runnable::run)) {
            for (int index = 1; index <= 200; index++) {
                Thread.currentThread().interrupt();
                journal.append(List.of(Frames.next(journal.bounds(), LENGTH)));
                journal.force();
                assertTrue(Thread.interrupted());
            }
            assertNotNull(journal.read(200));
        }
        try (Journal journal = Journal.open(directory, files, SETTINGS, Runnable::run)) {
            assertEquals(200, journal.bounds().lastIndex());
        }
        assertFalse(Thread.interrupted());
    }
}
