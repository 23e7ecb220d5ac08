package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.PowerCutScript.Entry;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process whose disk operations the power failure test records. It opens a store,
 * verifies it against the event file that previous writer processes left, and appends frames from a
 * {@link PowerCutScript}. The store's size limits are tiny, so that it constantly creates, seals
 * and rewrites segments, recycles journal files and trims messages.
 */
final class PowerCutWriter {
    private static final Map<String, String> SMALL =
            Map.of(
                    "store.flush.intervalMs", "10",
                    "store.lmdb.bytes", "65536",
                    "store.lmdb.intervalMs", "20",
                    "store.tail.bytes", "4194304",
                    "store.journal.fileBytes", "131072",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.bytesMax", "2097152",
                    "store.journal.recycledFiles", "2",
                    "store.journal.diskReserveBytes", "0");

    private static final int FRAMES_PER_APPEND_MAX = 4;

    private final LmdbGroupStore store;
    private final PowerCutOracle oracle;
    private final Random random;
    private final boolean isSync;
    private final OutputStream events;

    private PowerCutWriter(
            LmdbGroupStore store,
            PowerCutOracle oracle,
            Random random,
            boolean isSync,
            OutputStream events) {
        this.store = store;
        this.oracle = oracle;
        this.random = random;
        this.isSync = isSync;
        this.events = events;
    }

    static LmdbGroupStore open(
            Path directory, String flush, LmdbGroupStore.JournalOpener journalOpener) {
        Map<String, String> settings = new HashMap<>(SMALL);
        settings.put("store.flush", flush);
        return LmdbGroupStore.open(
                new GroupName("cut"),
                directory,
                Reclaiming.withTinySegments(settings),
                journalOpener);
    }

    /**
     * Runs the writer. The arguments are the store's directory, the event file, the seed, {@code
     * sync} or {@code async}, the number of frames to write, and the exit mode: {@code close},
     * {@code halt}, or {@code reset}, which empties the store halfway through and halts at the end.
     */
    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[1]);
        long seed = Long.parseLong(arguments[2]);
        String flush = arguments[3];
        int frames = Integer.parseInt(arguments[4]);
        PowerCutOracle oracle = PowerCutOracle.of(seed, Files.readAllLines(file));
        LmdbGroupStore store = open(Path.of(arguments[0]), flush, LmdbGroupStore.JOURNAL_ON_DISK);
        boolean wasReset = oracle.isResetTo(store.log().bounds().endPosition());
        PowerCutVerifier.verifyRecovery(store, oracle);
        try (OutputStream events = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
            PowerCutWriter writer =
                    new PowerCutWriter(
                            store,
                            oracle,
                            new Random(seed + oracle.script().lastIndex()),
                            flush.equals("sync"),
                            events);
            if (wasReset) {
                writer.writeEvent("resetted");
            }
            writer.writeEvent("open " + oracle.script().lastIndex());
            store.startReclaiming(Reclaiming.PINS, List.of());
            writer.write(frames / 2);
            writer.writeUntilRewritten();
            if (arguments[5].equals("reset")) {
                writer.reset();
            }
            writer.write(frames / 2);
            if (!arguments[5].equals("close")) {
                Runtime.getRuntime().halt(0);
            }
            PowerCutVerifier.verifyContent(store, oracle);
            store.close();
        }
    }

    private void writeEvent(String event) {
        try {
            events.write((event + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private void recordEvent(String event) {
        oracle.onEvent(event);
        writeEvent(event);
    }

    private void write(int frames) {
        for (int left = frames; left > 0; ) {
            int count = 1 + random.nextInt(Math.min(left, FRAMES_PER_APPEND_MAX));
            append(count);
            if (random.nextInt(15) == 0) {
                truncate(oracle.script().lastIndex() - random.nextInt(count + 1));
            }
            PowerCutVerifier.apply(store, oracle.script(), oracle.script().lastIndex());
            left -= count;
        }
    }

    /** Continues until a rewrite has finished, so that every recording has one. */
    private void writeUntilRewritten() {
        Reclaiming.await(
                store,
                () -> {
                    write(1);
                    return store.reclaimStatus().copiedBytes() > 0;
                });
    }

    private void append(int count) {
        // This event makes the PowerCutOracle generate the frames to append. Other processes
        // generate the same frames by replaying the event.
        recordEvent("append " + count);
        long last = oracle.script().lastIndex();
        List<LogFrame> frames = oracle.script().last(count).stream().map(Entry::frame).toList();
        append(store, frames, () -> recordEvent((isSync ? "durable " : "written ") + last));
        long forced = store.sources().journal().forcedIndex();
        if (forced > oracle.durableIndex()) {
            recordEvent("durable " + forced);
        }
    }

    /** Appends frames, retrying while the journal is full. */
    static void append(GroupStore store, List<LogFrame> frames, Runnable durable) {
        boolean isAppended = false;
        while (!isAppended) {
            try {
                store.log().append(frames, durable);
                isAppended = true;
            } catch (WaystationException full) {
                if (full.category() != Category.RETRY) {
                    throw full;
                }
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    private void truncate(long lastIndexKept) {
        recordEvent("truncate " + lastIndexKept);
        store.log().truncateSuffix(lastIndexKept);
        recordEvent("truncated " + lastIndexKept);
    }

    private void reset() {
        long last = oracle.script().lastIndex();
        long index = last + 3;
        long position = oracle.script().endOf(last) + 1000;
        recordEvent("reset " + index + " " + position);
        store.log().reset(index, position);
        recordEvent("resetted");
    }
}
