package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.waystation.spi.GroupName;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.Segments;

import org.junit.jupiter.api.Test;
import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Fails the write of a meta page, after which LMDB refuses all transactions until the environment
 * is reopened.
 */
final class FailedMetaPageTest extends StoreFixture {
    private static final int ACCESS_MODE = 3;
    private static final int O_DSYNC = 0x1000;

    @Test
    void aSegmentIsReadableAndSealedAfterAFailedSealing() throws Throwable {
        Segment segment = flush("first");
        failMetaPages(segment.file());
        segments().rollIfUsed();

        assertThrows(LmdbException.class, () -> segments().seal(segment));

        assertFalse(segment.isSealed());
        assertEquals(List.of("0=first"), StoreReads.queue(store, QUEUE, 0));
        segments().seal(segment);
        assertTrue(segment.isSealed());
        reopen();
        assertEquals(List.of("0=first"), StoreReads.queue(store, QUEUE, 0));
    }

    @Test
    void aLaterFlushReopensTheActiveSegment() throws Throwable {
        store.close();
        store =
                LmdbGroupStore.open(
                        new GroupName("test"),
                        directory.resolve("group"),
                        StoreSettings.of(Map.of("store.lmdb.intervalMs", "100")));
        feed = new StoreFeeder(store);
        failMetaPages(flush("first").file());
        long flushed = segments().end().index();

        feed.message(QUEUE, "second");
        feed.commit();

        RetentionTest.await(() -> segments().end().index() > flushed);
        reopen();
        assertEquals(List.of("0=first", "1=second"), StoreReads.queue(store, QUEUE, 0));
    }

    private Segments segments() {
        return ((LmdbGroupStore) store).sources().segments();
    }

    /** Stores a message, flushes it by taking a snapshot, and returns the only segment. */
    private Segment flush(String body) {
        feed.message(QUEUE, body);
        feed.commit();
        store.snapshot(directory.resolve(body));
        return segments().all()[0];
    }

    /** Makes the descriptor read-only through which LMDB writes the meta pages of a file. */
    @SuppressWarnings("restricted")
    private static void failMetaPages(Path file) throws Throwable {
        Linker linker = Linker.nativeLinker();
        try (InputStream _ = Files.newInputStream(file)) {
            int readOnly = descriptor(file, flags -> (flags & ACCESS_MODE) == 0);
            int metaPages = descriptor(file, flags -> (flags & O_DSYNC) != 0);
            assertEquals(
                    metaPages,
                    (int)
                            linker.downcallHandle(
                                            linker.defaultLookup().findOrThrow("dup2"),
                                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT))
                                    .invokeExact(readOnly, metaPages));
        }
    }

    private static int descriptor(Path file, IntPredicate hasFlags) throws IOException {
        Path target = file.toRealPath();
        try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
            for (Path link : links.toList()) {
                try {
                    if (Files.readSymbolicLink(link).equals(target) && hasFlags.test(flags(link))) {
                        return Integer.parseInt(link.getFileName().toString());
                    }
                } catch (NoSuchFileException _) {
                    // Another thread has closed the descriptor.
                }
            }
        }
        throw new AssertionError("No such descriptor of " + file);
    }

    private static int flags(Path link) throws IOException {
        String line = Files.readAllLines(Path.of("/proc/self/fdinfo/" + link.getFileName())).get(1);
        return Integer.parseInt(line.substring("flags:".length()).strip(), 8);
    }
}
