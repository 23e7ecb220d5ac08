package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.GroupName;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.spi.store.GroupStore;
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
 * A process that writes is killed at a random moment, again and again on the same store: every
 * frame that it was told of as durable is there, in order, with its messages and its state.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the folder
@Tag("storage")
final class KillTest {
    private static final int ROUNDS =
            Integer.getInteger("waystation.kills", Boolean.getBoolean("waystation.full") ? 3 : 1);
    private static final int QUEUES = 3;

    private static final Map<String, String> SMALL =
            Map.of(
                    "store.segment.bytes", "4194304",
                    "store.lmdb.bytes", "262144",
                    "store.lmdb.intervalMs", "20",
                    "store.journal.fileBytes", "4194304",
                    "store.journal.firstFileBytes", "65536");

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource({"sync,1", "async,2"})
    void holdsWhatItCalledDurableWhenKilled(String flush, long seed) throws Exception {
        Random random = new Random(seed);
        long known = 0;
        for (int round = 0; round < ROUNDS; round++) {
            long wanted = known + 1 + random.nextInt(flush.equals("sync") ? 400 : 4000);
            known = Math.max(known, writeAndKill(flush, wanted));
            check(flush, known, "seed " + seed + ", round " + round);
        }
    }

    /** The last index that the writer told to be durable before it was killed. */
    private long writeAndKill(String flush, long wanted) throws IOException, InterruptedException {
        List<String> command =
                JavaCommand.of(Writer.class, folder.resolve("group").toString(), flush);
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        long last = 0;
        try (BufferedReader told =
                new BufferedReader(
                        new InputStreamReader(
                                process.getInputStream(), StandardCharsets.US_ASCII))) {
            for (String line = told.readLine(); line != null; line = told.readLine()) {
                last = line.startsWith("durable ") ? Long.parseLong(line.substring(8)) : last;
                if (last >= wanted) {
                    // Not through the process itself: that would close what it still has to tell.
                    process.toHandle().destroyForcibly();
                }
            }
        }
        assertEquals(137, process.waitFor(), "the writer ended by itself");
        return last;
    }

    private void check(String flush, long known, String what) {
        try (GroupStore store = open(folder.resolve("group"), flush)) {
            long last = store.log().bounds().lastIndex();
            assertTrue(last >= known, what + ": frame " + known + " was durable, last is " + last);
            applyRest(store);
            for (int q = 0; q < QUEUES; q++) {
                long queue = MessageEntry.queue(1, q);
                List<String> found = Reads.queue(store, queue, 0);
                List<String> expected = new ArrayList<>();
                for (long index = 1; index <= last; index++) {
                    if (index % QUEUES == q) {
                        expected.add(expected.size() + "=" + bodyOf(index));
                    }
                }
                assertEquals(expected, found, what);
            }
            assertEquals("" + last, Reads.state(store, "last"), what);
        }
    }

    /** Makes the changes of state again that each frame made. */
    private static void applyRest(GroupStore store) {
        Feed feed = new Feed(store);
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

    private static GroupStore open(Path folder, String flush) {
        Map<String, String> settings = new HashMap<>(SMALL);
        settings.put("store.flush", flush);
        return LmdbGroupStore.open(new GroupName("kill"), folder, StoreSettings.of(settings));
    }

    /** The process that is killed. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) {
            GroupStore store = open(Path.of(arguments[0]), arguments[1]);
            applyRest(store);
            Feed feed = new Feed(store);
            while (true) {
                long index = store.log().bounds().lastIndex() + 1;
                feed.message(MessageEntry.queue(1, (int) (index % QUEUES)), bodyOf(index));
                LogFrame frame = feed.put("last", "" + index).frame();
                store.log()
                        .append(
                                List.of(frame),
                                () -> {
                                    System.out.println("durable " + index);
                                    System.out.flush();
                                });
                feed.apply(frame);
            }
        }
    }
}
