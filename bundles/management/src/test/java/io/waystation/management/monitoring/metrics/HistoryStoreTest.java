package io.waystation.management.monitoring.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

final class HistoryStoreTest {
    private static final Series SENT = new Series(Measure.MESSAGES_IN, "g1");
    private static final Series LATENCY = new Series(Measure.LATENCY, "g1");
    private static final long STEP_MS = Resolution.FINE.stepMs();
    private static final long COARSE_MS = Resolution.COARSE.stepMs();
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long START_MS = 20_000 * DAY_MS;
    private static final int SERIES = 200;
    private static final long BYTES_MAX = 200L << 20;
    private static final int READS_MAX = 60;
    private static final int MORE_THAN_A_PAGE = 1_000;

    @TempDir Path directory = Path.of("");
    private HistoryStore store;

    @BeforeEach
    void open() {
        store = HistoryStore.open(directory.resolve("new"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void storesADayOf200SeriesCompactlyAndReadsItInUnderASecond() throws IOException {
        long endMs = START_MS + DAY_MS + TimeUnit.HOURS.toMillis(1);
        Map<Series, Double> values = new HashMap<>();
        for (int i = 0; i < SERIES; i++) {
            values.put(new Series(Measure.BACKLOG, "group-" + i), 0.0);
        }
        for (long atMs = START_MS; atMs < endMs; atMs += STEP_MS) {
            double value = atMs;
            values.replaceAll((series, before) -> value % (series.of().hashCode() | 1));
            store.add(atMs, values);
        }
        Period day = Period.DAY;
        // The read runs on this thread, whose CPU time does not depend on other tests.
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long tookNs = Long.MAX_VALUE;
        for (int i = 0; i < READS_MAX && tookNs > TimeUnit.SECONDS.toNanos(1); i++) {
            long beganNs = threads.getCurrentThreadCpuTime();
            Timeline read = store.read(day.resolution(), endMs - DAY_MS, day.stepMs(), day.steps());
            tookNs = threads.getCurrentThreadCpuTime() - beganNs;
            assertEquals(SERIES, read.lines().size());
            assertTrue(read.lines().stream().noneMatch(line -> line.values().contains(null)));
        }
        assertTrue(tookNs < TimeUnit.SECONDS.toNanos(1), tookNs + " ns");
        store.close();
        long bytes = Files.size(directory.resolve("new/history.mv.db"));
        store = HistoryStore.open(directory.resolve("new"));
        assertTrue(bytes < BYTES_MAX, bytes + " bytes");
    }

    @Test
    void downsampledValueOutlivesFineSamples() {
        for (int i = 0; i < COARSE_MS / STEP_MS; i++) {
            double value = i % 2 == 0 ? 10 : 20;
            store.add(START_MS + i * STEP_MS, Map.of(SENT, value, LATENCY, value));
        }
        store.close();
        store = HistoryStore.open(directory.resolve("new"));
        long laterMs = START_MS + DAY_MS + COARSE_MS;
        store.add(laterMs, Map.of(SENT, 1.0));
        assertEquals(
                List.of(
                        new Timeline.Line(Measure.MESSAGES_IN, "g1", List.of(15.0)),
                        new Timeline.Line(Measure.LATENCY, "g1", List.of(20.0))),
                store.read(Resolution.COARSE, START_MS, COARSE_MS, 1).lines());
        assertEquals(List.of(), store.read(Resolution.FINE, START_MS, COARSE_MS, 1).lines());
        assertEquals(laterMs, store.newestMs(Resolution.FINE));
    }

    @Test
    void missingSamplesAreNull() {
        store.add(START_MS, Map.of(SENT, 1.0));
        store.add(START_MS + STEP_MS, Map.of(LATENCY, 2.0));
        store.add(START_MS + 2 * STEP_MS, Map.of(SENT, 3.0, LATENCY, 4.0));
        store.add(START_MS + 3 * STEP_MS, Map.of(SENT, 5.0));
        assertEquals(
                List.of(Arrays.asList(1.0, null, 3.0, 5.0), Arrays.asList(null, 2.0, 4.0, null)),
                store.read(Resolution.FINE, START_MS, STEP_MS, 4).lines().stream()
                        .map(Timeline.Line::values)
                        .toList());
    }

    @Test
    void shortHistoryStartsAtFirstSample() {
        store.add(START_MS, Map.of(SENT, 1.0));
        int steps = 360;
        long endMs = START_MS + 60 * STEP_MS;
        Timeline read = store.read(Resolution.FINE, endMs - steps * STEP_MS, STEP_MS, steps);
        assertEquals(List.of(START_MS, endMs), List.of(read.fromMs(), read.toMs()));
        assertEquals(60, read.lines().getFirst().values().size());
    }

    @Test
    void replacesDamagedDatabase() throws IOException {
        store.add(START_MS, Map.of(SENT, 1.0));
        store.close();
        Files.writeString(directory.resolve("new/history.mv.db"), "nonsense");
        store = HistoryStore.open(directory.resolve("new"));
        assertEquals(0, store.newestMs(Resolution.FINE));
        store.add(START_MS, Map.of(SENT, 1.0));
    }

    /**
     * The web server and timers interrupt their threads when the node stops, which must not close
     * the database.
     */
    @Test
    void interruptedReaderDoesNotCloseDatabase() {
        for (int i = 0; i < MORE_THAN_A_PAGE; i++) {
            store.add(START_MS + i * STEP_MS, Map.of(SENT, 1.0));
        }
        store.close();
        store = HistoryStore.open(directory.resolve("new"));
        Thread.currentThread().interrupt();
        List<Timeline.Line> read = store.read(Resolution.FINE, START_MS, STEP_MS, 1).lines();
        boolean _ = Thread.interrupted();
        assertEquals(1, read.size());
        store.add(START_MS, Map.of(SENT, 1.0));
    }
}
