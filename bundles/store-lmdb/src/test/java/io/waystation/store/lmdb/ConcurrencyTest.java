package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs readers concurrently with a writer while segments are created, sealed and dropped and memory
 * is reused, and checks that every read returns the written data. A read of freed memory would
 * crash the JVM.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class ConcurrencyTest {
    private static final int QUEUES = 4;
    private static final int READERS = 3;
    private static final int FRAMES = 6000;
    private static final int BODY_BYTES = 1500;

    private static final Map<String, String> TINY =
            Map.of(
                    "store.flush", "async",
                    "store.segment.bytes", "1048576",
                    "store.lmdb.bytes", "131072",
                    "store.lmdb.intervalMs", "10",
                    "store.tail.bytes", "4194304");

    @TempDir Path directory;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final AtomicInteger segmentReads = new AtomicInteger();
    private volatile boolean stopped;

    private GroupStore open(Path path) {
        return LmdbGroupStore.open(new GroupName("busy"), path, StoreSettings.of(TINY));
    }

    @Test
    void readsStayCorrectWhileSegmentsRollAndDrop() throws Exception {
        try (GroupStore store = open(directory.resolve("group"))) {
            List<Thread> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                long seed = i;
                readers.add(start(() -> readAll(store, new Random(seed))));
            }
            Thread copier = start(() -> copy(store));
            write(store);
            // All messages are eventually evicted from memory, so the readers must reach the
            // segments.
            RetentionTest.await(() -> segmentReads.get() > 100 || failure.get() != null);
            stopped = true;
            copier.join();
            for (Thread reader : readers) {
                reader.join();
            }
            assertNull(failure.get());
            assertTrue(store.status().trimmedPosition() > 0);
        }
    }

    private Thread start(Runnable work) {
        Thread thread =
                new Thread(() -> {
                    try {
                        work.run();
                    } catch (Throwable failed) {
                        failure.compareAndSet(null, failed);
                    }
                });
        thread.start();
        return thread;
    }

    private void write(GroupStore store) {
        StoreFeeder feed = new StoreFeeder(store);
        for (int i = 0; i < FRAMES && failure.get() == null; i++) {
            for (int j = 0; j < 3; j++) {
                int q = (i + j) % QUEUES;
                long queue = MessageEntry.queue(1, q);
                feed.message(queue, 0, body(queue, i * 3L + j), i);
            }
            feed.put("frames", "" + (i + 1)).commit();
            long end = store.status().appliedPosition();
            if (i % 100 == 99) {
                store.trim(end - (3 << 20));
            }
        }
    }

    /**
     * Returns a verifiable message body. It contains the queue number, followed by bytes that are
     * derived from {@code number}.
     */
    private static ByteBuffer body(long queue, long number) {
        ByteBuffer body = ByteBuffer.allocate(BODY_BYTES);
        body.putLong(queue).putLong(number);
        while (body.remaining() >= Long.BYTES) {
            body.putLong(number * 31 + body.position());
        }
        return body.rewind();
    }

    private void readAll(GroupStore store, Random random) {
        while (!stopped) {
            long queue = MessageEntry.queue(1, random.nextInt(QUEUES));
            QueueIndex index = store.queue(queue);
            long min = index.minOffset();
            long next = index.nextOffset();
            if (next > min) {
                long from = min + random.nextLong(next - min);
                if (!index.isInMemory(from)) {
                    segmentReads.incrementAndGet();
                }
                index.read(
                        from,
                        new Limits(32, 1 << 20, 100),
                        StoreReads.ALL_TAGS,
                        (offset, message) -> check(queue, message));
            }
            store.finder().byKey(random.nextInt(FRAMES), 0, Long.MAX_VALUE, position -> true);
        }
    }

    private static boolean check(long queue, ByteBuffer message) {
        assertEquals(BODY_BYTES, message.remaining());
        long number = message.getLong(message.position() + Long.BYTES);
        assertEquals(body(queue, number), message);
        return true;
    }

    private void copy(GroupStore store) {
        for (int i = 0; !stopped && i < 3; i++) {
            String frames = StoreReads.state(store, "frames");
            long known = frames == null ? 0 : Long.parseLong(frames);
            Path copy = directory.resolve("copy" + i);
            store.snapshot(copy);
            try (GroupStore restored = open(copy)) {
                String held = StoreReads.state(restored, "frames");
                assertTrue(held == null ? known == 0 : Long.parseLong(held) >= known);
                StoreFeeder.applyRemaining(restored);
                for (int q = 0; q < QUEUES; q++) {
                    long queue = MessageEntry.queue(1, q);
                    QueueIndex index = restored.queue(queue);
                    for (long at = index.minOffset(); at < index.nextOffset(); ) {
                        at =
                                index.read(
                                                at,
                                                new Limits(100, 1 << 20, 100),
                                                StoreReads.ALL_TAGS,
                                                (offset, message) -> check(queue, message))
                                        .nextOffset();
                    }
                }
            }
        }
    }
}
