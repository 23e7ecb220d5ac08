package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Runs random operations on a store and compares the results with an in-memory model. The store's
 * size limits are tiny, so that reads span the in-memory tail, data waiting to be flushed and
 * several segments. A failure reports its seed.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory, and open() sets the other fields
final class ModelTest {
    private static final int STEPS = 1500;
    private static final int QUEUES = 5;
    private static final int KEYS = 12;

    private static final Map<String, String> TINY =
            Map.of(
                    "store.flush", "async",
                    "store.segment.bytes", "1048576",
                    "store.lmdb.bytes", "65536",
                    "store.lmdb.intervalMs", "10",
                    "store.tail.bytes", "4194304",
                    "store.journal.fileBytes", "2097152",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.bytesMax", "33554432");

    @TempDir Path directory;

    private record Message(
            long queue,
            long offset,
            int tags,
            long timeMs,
            long position,
            long key,
            ByteBuffer body) {}

    private final List<Message> messages = new ArrayList<>();
    private final TreeMap<String, String> state = new TreeMap<>();
    private final Deque<Runnable> unapplied = new ArrayDeque<>();
    private final Deque<LogFrame> unappliedFrames = new ArrayDeque<>();
    private final Map<Long, Long> nextOffsets = new HashMap<>();
    private Random random = new Random(0);
    private GroupStore store;
    private StoreFeeder feed;
    private long nowMs = 1000;
    private long trimmed;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void matchesModel(long seed) {
        run(seed, STEPS);
    }

    /** Supports long manual runs with {@code -Dwaystation.seed=… -Dwaystation.steps=…}. */
    @Test
    void matchesModelForConfiguredSeed() {
        run(Long.getLong("waystation.seed", 99), Integer.getInteger("waystation.steps", 300));
    }

    private void run(long seed, int steps) {
        random = new Random(seed);
        open();
        try {
            for (int step = 0; step < steps; step++) {
                try {
                    step();
                } catch (AssertionError | RuntimeException failed) {
                    throw new AssertionError("seed " + seed + ", step " + step, failed);
                }
            }
        } finally {
            store.close();
        }
    }

    private void open() {
        store =
                LmdbGroupStore.open(
                        new GroupName("model"), directory.resolve("group"), StoreSettings.of(TINY));
        feed = new StoreFeeder(store);
    }

    private void step() {
        switch (random.nextInt(40)) {
            case 0 -> reopen();
            case 1 -> trim();
            case 2 -> {
                if (unapplied.isEmpty()) {
                    feed.commitOther(FrameKind.NO_OP, "x".repeat(random.nextInt(20)));
                }
            }
            case 3, 4 -> checkTime();
            case 5, 6, 7 -> checkKey();
            case 8, 9 -> checkState();
            case 10, 11, 12 -> checkPosition();
            case 13, 14 -> checkFrame();
            case 15, 16, 17, 18, 19, 20 -> checkQueue();
            case 21 -> truncate();
            case 22, 23 -> applySome(unapplied.size());
            default -> append();
        }
    }

    private void append() {
        nowMs += random.nextInt(3);
        feed.at(nowMs);
        List<Message> added = new ArrayList<>();
        int count = 1 + random.nextInt(8);
        for (int i = 0; i < count; i++) {
            added.add(message());
        }
        Map<String, String> changes = changes();
        LogFrame frame = feed.append();
        unappliedFrames.add(frame);
        unapplied.add(() -> {
            changes.forEach(this::putState);
            feed.apply(frame);
            messages.addAll(added);
        });
        if (random.nextInt(3) > 0) {
            applySome(1 + random.nextInt(unapplied.size()));
        }
    }

    private Message message() {
        long queue = MessageEntry.queue(7, random.nextInt(QUEUES));
        if (random.nextInt(200) == 0) {
            int gap = 1 + random.nextInt(10);
            feed.skipOffsets(queue, gap);
            nextOffsets.merge(queue, (long) gap, Long::sum);
        }
        long offset = nextOffsets.getOrDefault(queue, 0L);
        nextOffsets.put(queue, offset + 1);
        byte[] body = new byte[random.nextInt(random.nextInt(20) == 0 ? 100_000 : 600)];
        random.nextBytes(body);
        ByteBuffer wrapped = ByteBuffer.wrap(body);
        int tags = random.nextInt(3);
        long key = random.nextInt(KEYS);
        long position =
                key == 0
                        ? feed.message(queue, tags, wrapped)
                        : feed.message(queue, tags, wrapped, key);
        return new Message(queue, offset, tags, nowMs, position, key, wrapped);
    }

    private Map<String, String> changes() {
        Map<String, String> changes = new HashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            String key = "p" + random.nextInt(3) + "/" + random.nextInt(30);
            changes.put(key, random.nextInt(4) == 0 ? "" : "v" + random.nextInt(1000));
        }
        return changes;
    }

    private void putState(String key, String value) {
        if (value.isEmpty()) {
            feed.delete(key);
            state.remove(key);
        } else if (state.put(key, value) == null) {
            feed.putNew(key, value);
        } else {
            feed.put(key, value);
        }
    }

    private void applySome(int count) {
        for (int i = 0; i < count; i++) {
            unappliedFrames.remove();
            unapplied.remove().run();
        }
    }

    /**
     * Truncates the unapplied frames, as a replication strategy does with an uncommitted log tail.
     */
    private void truncate() {
        if (unappliedFrames.isEmpty()) {
            return;
        }
        store.log().truncateSuffix(store.appliedIndex());
        unapplied.clear();
        unappliedFrames.clear();
        feed = new StoreFeeder(store);
        nextOffsets.clear();
        for (int i = 0; i < QUEUES; i++) {
            long queue = MessageEntry.queue(7, i);
            nextOffsets.put(queue, store.queue(queue).nextOffset());
        }
    }

    private void reopen() {
        applySome(unapplied.size());
        store.close();
        open();
        StoreFeeder.applyRemaining(store);
        trimmed = store.status().trimmedPosition();
    }

    private void trim() {
        if (messages.size() > 50 && random.nextInt(3) == 0) {
            int from = messages.size() / 2;
            Message first = messages.get(from + random.nextInt(messages.size() - from));
            trimmed = Math.max(trimmed, first.position - BATCH_HEADER);
            store.trim(trimmed);
        }
    }

    private static final long BATCH_HEADER = 48;

    private List<Message> kept() {
        return messages.stream().filter(m -> m.position >= trimmed).toList();
    }

    private void checkQueue() {
        long queue = MessageEntry.queue(7, random.nextInt(QUEUES));
        List<Message> all = messages.stream().filter(m -> m.queue == queue).toList();
        List<Message> kept = all.stream().filter(m -> m.position >= trimmed).toList();
        QueueIndex index = store.queue(queue);
        long next = all.isEmpty() ? 0 : all.getLast().offset + 1;
        assertEquals(next, index.nextOffset(), "next offset");
        long min = kept.isEmpty() ? next : kept.getFirst().offset;
        assertEquals(min, index.minOffset(), "min offset");
        long from = next == 0 ? 0 : random.nextLong(next + 1);
        Limits limits =
                new Limits(
                        1 + random.nextInt(40),
                        1 + random.nextInt(100_000),
                        1 + random.nextInt(300));
        int tag = random.nextInt(4);
        List<Message> found = new ArrayList<>();
        QueueRead read =
                index.read(
                        from,
                        limits,
                        hash -> tag == 3 || hash == tag,
                        (offset, message) -> {
                            byte[] body = new byte[message.remaining()];
                            message.get(message.position(), body);
                            found.add(
                                    new Message(queue, offset, 0, 0, 0, 0, ByteBuffer.wrap(body)));
                            return true;
                        });
        check(kept, from, limits, tag, found, read);
    }

    private static void check(
            List<Message> kept,
            long from,
            Limits limits,
            int tag,
            List<Message> found,
            QueueRead read) {
        int bytes = 0;
        int scanned = 0;
        int taken = 0;
        for (Message message : kept) {
            if (message.offset < from) {
                continue;
            }
            if (scanned == limits.scannedMax() || taken == limits.messagesMax()) {
                break;
            }
            if (tag == 3 || message.tags == tag) {
                if (taken > 0 && bytes + message.body.remaining() > limits.bytesMax()) {
                    break;
                }
                assertEquals(message.offset, found.get(taken).offset);
                assertEquals(message.body, found.get(taken).body);
                bytes += message.body.remaining();
                taken++;
            }
            scanned++;
        }
        assertEquals(taken, found.size());
        assertEquals(taken, read.count());
    }

    private void checkKey() {
        long key = 1L + random.nextInt(KEYS);
        long fromMs = 1000 + random.nextLong(Math.max(1, nowMs - 999));
        long toMs = random.nextBoolean() ? Long.MAX_VALUE : fromMs + random.nextInt(100);
        List<Long> expected =
                kept().stream()
                        .filter(m -> m.key == key && m.timeMs >= fromMs && m.timeMs <= toMs)
                        .map(Message::position)
                        .toList()
                        .reversed();
        assertEquals(expected, StoreReads.key(store, key, fromMs, toMs), "key " + key);
    }

    private void checkTime() {
        long time = 1000 + random.nextLong(nowMs - 998);
        long queue = MessageEntry.queue(7, random.nextInt(QUEUES));
        List<Message> all = messages.stream().filter(m -> m.queue == queue).toList();
        long next = all.isEmpty() ? 0 : all.getLast().offset + 1;
        long position = store.finder().positionAt(time);
        messages.stream()
                .filter(m -> m.position >= trimmed && m.timeMs >= time)
                .findFirst()
                .ifPresent(m -> assertTrue(position <= m.position, "position at " + time));
        messages.stream()
                .filter(m -> m.timeMs < time)
                .forEach(m -> assertTrue(position > m.position, "position at " + time));
        long expected =
                all.stream()
                        .filter(m -> m.position >= trimmed && m.timeMs >= time)
                        .mapToLong(Message::offset)
                        .findFirst()
                        .orElse(next);
        assertEquals(expected, store.queue(queue).offsetAt(time), "offset at " + time);
    }

    private void checkPosition() {
        if (messages.isEmpty()) {
            return;
        }
        Message message = messages.get(random.nextInt(messages.size()));
        @Nullable String found = StoreReads.at(store, message.position);
        if (message.position < trimmed) {
            assertNull(found);
        } else {
            assertEquals(StoreFeeder.text(message.body), found);
        }
        assertNull(StoreReads.at(store, message.position + 1 + random.nextInt(11)));
    }

    private void checkFrame() {
        long first = store.log().bounds().firstIndex();
        long last = store.log().bounds().lastIndex();
        if (last < first) {
            return;
        }
        long index = first + random.nextLong(last - first + 1);
        LogFrame frame = store.log().read(index);
        if (frame == null) {
            assertDropped(index);
            return;
        }
        assertEquals(index, frame.index());
        if (frame.kind() == FrameKind.RECORD) {
            long position = frame.payload().getLong(8);
            checkIndexOf(position, index);
            checkIndexOf(position + frame.payload().remaining() - 1, index);
        }
    }

    private void checkIndexOf(long position, long index) {
        long found = store.log().indexOf(position);
        if (found < 0) {
            assertDropped(index);
        } else {
            assertEquals(index, found);
        }
    }

    /**
     * Asserts that a missing frame was trimmed. Its segment can be dropped at any time, even during
     * a check.
     */
    private void assertDropped(long index) {
        assertTrue(index < store.log().bounds().firstIndex(), "frame " + index + " is missing");
    }

    private void checkState() {
        String prefix = random.nextBoolean() ? "p" + random.nextInt(3) + "/" : "";
        TreeMap<String, String> expected = new TreeMap<>();
        state.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                expected.put(key, value);
            }
        });
        assertEquals(expected, StoreReads.states(store, prefix));
        String key = "p1/" + random.nextInt(30);
        assertEquals(state.get(key), StoreReads.state(store, key));
    }
}
