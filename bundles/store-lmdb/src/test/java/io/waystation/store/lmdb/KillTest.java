package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.powercut.JavaCommand;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Kills a process at a random moment while it writes to a store and rewrites its segments, and
 * repeats this on the same store. Checks that every frame reported as durable survives, in order
 * and with its messages and state changes.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
@Tag("storage")
final class KillTest {
    private static final int ROUNDS =
            Integer.getInteger("waystation.kills", Boolean.getBoolean("waystation.full") ? 3 : 1);
    private static final int QUEUES = 3;

    /** A queue that holds most of the bytes, and whose messages are deleted at once. */
    private static final long CONSUMED = MessageEntry.queue(2, 0);

    private static final Map<String, String> SMALL =
            Map.of(
                    "store.lmdb.bytes", "262144",
                    "store.lmdb.intervalMs", "20",
                    "store.journal.fileBytes", "4194304",
                    "store.journal.firstFileBytes", "65536");

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"sync,1", "async,2"})
    void durableFramesSurviveKill(String flush, long seed) throws Exception {
        Random random = new Random(seed);
        long durableIndex = 0;
        for (int round = 0; round < ROUNDS; round++) {
            int frames = 1 + random.nextInt(flush.equals("sync") ? 400 : 4000);
            durableIndex = Math.max(durableIndex, writeAndKill(flush, frames));
            check(flush, durableIndex, "seed " + seed + ", round " + round);
        }
    }

    /**
     * Runs the writer, kills it some frames after its first rewrite, and returns the last index
     * that it reported as durable.
     */
    private long writeAndKill(String flush, int frames) throws IOException, InterruptedException {
        List<String> command =
                JavaCommand.of(Writer.class, directory.resolve("group").toString(), flush);
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        long last = 0;
        long killAtIndex = Long.MAX_VALUE;
        try (BufferedReader output =
                new BufferedReader(
                        new InputStreamReader(
                                process.getInputStream(), StandardCharsets.US_ASCII))) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                last = line.startsWith("durable ") ? Long.parseLong(line.substring(8)) : last;
                if (line.equals("rewritten")) {
                    killAtIndex = Math.min(killAtIndex, last + frames);
                }
                if (last >= killAtIndex) {
                    // Kill through the handle, because {@code Process.destroyForcibly} would close
                    // the stream with unread output.
                    process.toHandle().destroyForcibly();
                }
            }
        }
        assertEquals(137, process.waitFor(), "the writer exited before it was killed");
        return last;
    }

    private void check(String flush, long durableIndex, String context) {
        try (GroupStore store = open(directory.resolve("group"), flush)) {
            long last = store.log().bounds().lastIndex();
            assertTrue(
                    last >= durableIndex,
                    context + ": frame " + durableIndex + " was durable, last is " + last);
            applyRemaining(store);
            for (int q = 0; q < QUEUES; q++) {
                long queue = MessageEntry.queue(1, q);
                List<String> found = StoreReads.queue(store, queue, 0);
                List<String> expected = new ArrayList<>();
                for (long index = 1; index <= last; index++) {
                    if (index % QUEUES == q) {
                        expected.add(expected.size() + "=" + bodyOf(index));
                    }
                }
                assertEquals(expected, found, context);
            }
            assertEquals("" + last, StoreReads.state(store, "last"), context);
            Reclaiming.scrub(store);
        }
    }

    /** Applies the unapplied frames, recreating the state changes of each. */
    private static void applyRemaining(GroupStore store) {
        StoreFeeder feed = new StoreFeeder(store);
        for (long index = store.appliedIndex() + 1;
                index <= store.log().bounds().lastIndex();
                index++) {
            LogFrame frame = store.log().read(index);
            assertTrue(frame != null, "frame " + index);
            if (frame != null) {
                feed.put("last", "" + index).apply(frame);
            }
        }
    }

    private static String bodyOf(long index) {
        return "message " + index + " " + "x".repeat((int) (index % 900));
    }

    private static GroupStore open(Path storeDirectory, String flush) {
        Map<String, String> settings = new HashMap<>(SMALL);
        settings.put("store.flush", flush);
        return LmdbGroupStore.open(
                new GroupName("kill"), storeDirectory, Reclaiming.withTinySegments(settings));
    }

    /** The child process that writes until it is killed. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            GroupStore store = open(Path.of(arguments[0]), arguments[1]);
            applyRemaining(store);
            StoreFeeder feed = new StoreFeeder(store);
            store.startReclaiming(Reclaiming.PINS, List.of());
            Reclaiming.await(
                    store,
                    () -> {
                        write(store, feed);
                        return store.reclaimStatus().copiedBytes() > 0;
                    });
            System.out.println("rewritten");
            while (true) {
                write(store, feed);
            }
        }

        private static void write(GroupStore store, StoreFeeder feed) {
            long index = store.log().bounds().lastIndex() + 1;
            feed.message(MessageEntry.queue(1, (int) (index % QUEUES)), bodyOf(index));
            feed.message(CONSUMED, bodyOf(index).repeat(6));
            LogFrame frame = feed.put("last", "" + index).frame();
            store.log()
                    .append(
                            List.of(frame),
                            () -> {
                                System.out.println("durable " + index);
                                System.out.flush();
                            });
            store.reclaim(Long.MAX_VALUE, Map.of(CONSUMED, Long.MAX_VALUE));
            feed.apply(frame);
        }
    }
}
