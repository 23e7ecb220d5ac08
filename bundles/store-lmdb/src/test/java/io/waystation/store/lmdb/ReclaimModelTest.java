package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.env.Directories;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Compares a store with a model while it rewrites and merges segments. A second thread keeps
 * reading a queue that is never consumed.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory, and run() sets the other fields
final class ReclaimModelTest {
    private static final int QUEUES = 4;
    private static final long UNREAD = MessageEntry.queue(2, 0);
    private static final long UNREAD_KEY = 99;
    private static final int KEYS = 12;

    @TempDir Path directory;

    private record Message(
            long queue, long offset, long position, long timeMs, long key, String body) {}

    private final List<Message> live = new ArrayList<>();
    private final List<Message> unread = new CopyOnWriteArrayList<>();
    private final List<Long> deadPositions = new ArrayList<>();
    private final Map<Long, String> pinned = new TreeMap<>();
    private Random random;
    private LmdbGroupStore store;
    private StoreFeeder feed;
    private long nowMs = 1000;
    private volatile boolean isReading;

    @Test
    void matchesModel() {
        run(Long.getLong("waystation.seed", 1), 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4})
    @Tag("full")
    @Tag("storage")
    void matchesModelOverManyRestarts(long seed) {
        run(seed, 6);
    }

    private void run(long seed, int starts) {
        random = new Random(seed);
        for (int start = 0; start < starts; start++) {
            try (LmdbGroupStore opened = Reclaiming.open(directory.resolve("group"), 10)) {
                store = opened;
                feed = new StoreFeeder(store).at(nowMs);
                store.startReclaiming(Reclaiming.PINS, List.of());
                check(store);
                trim();
                stepWhileReading();
                Reclaiming.await(store, () -> store.reclaimStatus().problem() == null);
            }
        }
    }

    private void stepWhileReading() {
        isReading = true;
        CompletableFuture<Void> reader =
                CompletableFuture.runAsync(this::readUnread, Thread.ofPlatform()::start);
        try {
            for (int step = 0; step < 500; step++) {
                step();
            }
            for (int i = 0; i < QUEUES; i++) {
                reclaim(MessageEntry.queue(1, i));
            }
            Reclaiming.await(
                    store, () -> store.reclaimStatus().freedBytes() > Reclaiming.SEGMENT_BYTES);
            checkSnapshot();
            check(store);
        } finally {
            isReading = false;
            reader.join();
        }
    }

    private void step() {
        int choice = random.nextInt(200);
        if (choice == 0) {
            feed.gap(store.log().bounds().endPosition() + 1_000_000).commit();
        } else if (choice == 1) {
            Reclaiming.scrub(store);
        } else if (choice < 6) {
            check(store);
        } else if (choice < 10) {
            feed.commitOther(FrameKind.NO_OP, "nothing");
        } else if (choice < 25) {
            reclaim(MessageEntry.queue(1, random.nextInt(QUEUES)));
        } else {
            append();
        }
    }

    private void append() {
        nowMs += random.nextInt(3);
        feed.at(nowMs);
        List<Message> added = new ArrayList<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
            if (random.nextInt(5) == 0) {
                addTimer();
            } else {
                added.add(addMessage(added));
            }
        }
        feed.commit();
        live.addAll(added);
        unread.addAll(ofQueue(added, UNREAD));
    }

    /** Adds an entry that may be shorter than a record's header. */
    private void addTimer() {
        String body = "t".repeat(random.nextInt(80));
        long position = feed.timer(body);
        if (random.nextBoolean()) {
            pinned.put(position, body);
            feed.changes().putNew(Reclaiming.pin(position), new byte[0]);
        }
    }

    private Message addMessage(List<Message> before) {
        long queue =
                random.nextInt(16) == 0 ? UNREAD : MessageEntry.queue(1, random.nextInt(QUEUES));
        long offset = store.queue(queue).nextOffset() + ofQueue(before, queue).size();
        long key = queue == UNREAD ? UNREAD_KEY : random.nextInt(KEYS);
        String body =
                offset + "x".repeat(random.nextInt(random.nextInt(100) == 0 ? 100_000 : 2000));
        return new Message(queue, offset, feed.message(queue, body, key), nowMs, key, body);
    }

    private void reclaim(long queue) {
        long first = store.queue(queue).nextOffset() - random.nextInt(30);
        store.reclaim(
                store.status().appliedPosition() - random.nextInt(50_000), Map.of(queue, first));
        delete(message -> message.queue == queue && message.offset < first);
        for (long position : List.copyOf(pinned.keySet())) {
            if (random.nextInt(50) == 0) {
                pinned.remove(position);
                feed.changes().delete(Reclaiming.pin(position));
            }
        }
        feed.commit();
    }

    private void trim() {
        long position = store.status().appliedPosition() / 5;
        store.trim(position);
        delete(message -> message.position < position);
        pinned.keySet().removeIf(each -> each < position);
        feed.commit();
    }

    private void delete(Predicate<Message> isDead) {
        live.stream().filter(isDead).forEach(message -> deadPositions.add(message.position));
        live.removeIf(isDead);
        unread.removeIf(isDead);
    }

    private void readUnread() {
        while (isReading) {
            List<Message> expected = List.copyOf(unread);
            int count = expected.size();
            assertEquals(texts(expected), StoreReads.queue(store, UNREAD, 0).subList(0, count));
            List<Long> byKey = StoreReads.readableByKey(store, UNREAD_KEY, 0).reversed();
            assertEquals(
                    expected.stream().map(Message::position).toList(), byKey.subList(0, count));
        }
    }

    private void checkSnapshot() {
        Path copy = directory.resolve("snapshot");
        store.snapshot(copy);
        try (GroupStore snapshot = Reclaiming.open(copy, 10)) {
            check(snapshot);
            Reclaiming.scrub(snapshot);
        }
        Directories.delete(copy);
    }

    private void check(GroupStore checked) {
        long timeMs = 1000 + random.nextLong(nowMs - 998);
        checkQueue(checked, UNREAD, timeMs);
        checkQueue(checked, MessageEntry.queue(1, random.nextInt(QUEUES)), timeMs);
        for (long key : List.of(UNREAD_KEY, random.nextLong(KEYS))) {
            assertEquals(
                    live.reversed().stream()
                            .filter(m -> m.key == key && m.timeMs >= timeMs)
                            .map(Message::position)
                            .toList(),
                    StoreReads.readableByKey(checked, key, timeMs));
        }
        live.forEach(
                message -> assertEquals(message.body, StoreReads.at(checked, message.position)));
        pinned.forEach((position, body) -> assertEquals(body, StoreReads.timer(checked, position)));
        for (int i = random.nextInt(20); i < deadPositions.size(); i += 20) {
            assertNull(StoreReads.at(checked, deadPositions.get(i)));
        }
        LogBounds bounds = checked.log().bounds();
        assertTrue(bounds.startPosition() <= checked.reclaimStatus().position());
        for (long index = bounds.firstIndex(); index <= bounds.lastIndex(); index++) {
            assertTrue(
                    checked.log().read(index) != null
                            || index < checked.log().bounds().firstIndex());
        }
        assertEquals(Optional.empty(), checked.damage());
    }

    private void checkQueue(GroupStore checked, long queue, long timeMs) {
        List<Message> expected = ofQueue(live, queue);
        QueueIndex index = checked.queue(queue);
        long next = index.nextOffset();
        assertEquals(texts(expected), StoreReads.queue(checked, queue, 0));
        assertEquals(expected.isEmpty() ? next : expected.getFirst().offset, index.minOffset());
        assertEquals(
                expected.size(), next - index.minOffset() - index.holesFrom(index.minOffset()));
        assertEquals(
                expected.stream()
                        .filter(m -> m.timeMs >= timeMs)
                        .mapToLong(Message::offset)
                        .findFirst()
                        .orElse(next),
                index.offsetAt(timeMs));
    }

    private static List<Message> ofQueue(List<Message> messages, long queue) {
        return messages.stream().filter(message -> message.queue == queue).toList();
    }

    private static List<String> texts(List<Message> messages) {
        return messages.stream().map(message -> message.offset + "=" + message.body).toList();
    }
}
