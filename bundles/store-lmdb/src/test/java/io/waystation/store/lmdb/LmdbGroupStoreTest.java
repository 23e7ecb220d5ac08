package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests a store's key-value state, and its message lookups by queue, position, key and time. */
final class LmdbGroupStoreTest extends StoreFixture {
    @Test
    void startsEmpty() {
        assertEquals(0, store.appliedIndex());
        assertEquals(1, store.log().bounds().firstIndex());
        assertEquals(0, store.log().bounds().lastIndex());
        assertEquals(0, store.log().bounds().endPosition());
        assertEquals(0, store.queue(QUEUE).nextOffset());
        assertEquals(0, store.queue(QUEUE).minOffset());
        assertEquals(List.of(), StoreReads.queue(store, QUEUE, 0));
        assertEquals(-1, store.finder().earliestStoreTimeMs());
        assertNull(StoreReads.at(store, 0));
        assertNull(StoreReads.state(store, "a"));
    }

    @Test
    void showsAMessageOnlyWhenItsFrameIsApplied() {
        long position = feed.message(QUEUE, "one", 77);
        LogFrame frame = feed.put("a", "1").append();

        assertEquals(0, store.queue(QUEUE).nextOffset());
        assertEquals(List.of(), StoreReads.queue(store, QUEUE, 0));
        assertNull(StoreReads.at(store, position));
        assertEquals(List.of(), StoreReads.key(store, 77, 0, Long.MAX_VALUE));
        assertNull(StoreReads.state(store, "a"));

        feed.apply(frame);

        assertEquals(1, store.queue(QUEUE).nextOffset());
        assertEquals(List.of("0=one"), StoreReads.queue(store, QUEUE, 0));
        assertEquals("one", StoreReads.at(store, position));
        assertEquals(List.of(position), StoreReads.key(store, 77, 0, Long.MAX_VALUE));
        assertEquals("1", StoreReads.state(store, "a"));
    }

    @Test
    void keepsAllDataAfterReopening() {
        List<Long> positions = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            positions.add(feed.message(QUEUE, "m" + i, i));
            positions.add(feed.message(OTHER, "o" + i, i));
            feed.put("key" + i % 10, "v" + i).commit();
        }

        for (int round = 0; round < 2; round++) {
            assertEquals(100, store.queue(QUEUE).nextOffset());
            assertEquals(100, StoreReads.queue(store, QUEUE, 0).size());
            assertEquals("99=o99", StoreReads.queue(store, OTHER, 99).getFirst());
            assertEquals("m50", StoreReads.at(store, positions.get(100)));
            assertEquals(
                    List.of(positions.get(31), positions.get(30)),
                    StoreReads.key(store, 15, 0, Long.MAX_VALUE));
            assertEquals("v99", StoreReads.state(store, "key9"));
            assertEquals(10, StoreReads.states(store, "key").size());
            assertEquals(100, store.log().bounds().lastIndex());
            reopen();
            StoreFeeder.applyRemaining(store);
        }
    }

    @Test
    void readsWithinItsLimits() {
        for (int i = 0; i < 10; i++) {
            feed.message(QUEUE, i % 2, StoreFeeder.bytes("0123456789"));
        }
        feed.commit();
        QueueIndex queue = store.queue(QUEUE);

        assertEquals(new QueueRead(3, 3), read(queue, 0, new Limits(3, 1000, 1000)));
        assertEquals(new QueueRead(2, 2), read(queue, 0, new Limits(9, 29, 1000)));
        assertEquals(new QueueRead(1, 1), read(queue, 0, new Limits(9, 1, 1000)));
        assertEquals(new QueueRead(4, 4), read(queue, 0, new Limits(9, 1000, 4)));
        assertEquals(new QueueRead(10, 2), read(queue, 8, new Limits(9, 1000, 1000)));
        assertEquals(new QueueRead(10, 0), read(queue, 10, new Limits(9, 1000, 1000)));
        QueueRead odd = queue.read(0, new Limits(2, 1000, 1000), tags -> tags == 1, (o, m) -> true);
        assertEquals(new QueueRead(4, 2), odd);
        QueueRead none =
                queue.read(0, new Limits(2, 1000, 7), StoreReads.ALL_TAGS, (o, m) -> false);
        assertEquals(new QueueRead(7, 0), none);
    }

    @Test
    void findsByTime() {
        List<Long> positions = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            positions.add(store.log().bounds().endPosition());
            feed.at(1000 + 10L * i).message(i % 2 == 0 ? QUEUE : OTHER, "m" + i);
            feed.commit();
        }
        for (int round = 0; round < 2; round++) {
            assertEquals(1000, store.finder().earliestStoreTimeMs());
            assertEquals(0, store.queue(QUEUE).offsetAt(0));
            assertEquals(0, store.queue(QUEUE).offsetAt(1000));
            assertEquals(1, store.queue(QUEUE).offsetAt(1001));
            assertEquals(0, store.queue(OTHER).offsetAt(1010));
            assertEquals(24, store.queue(OTHER).offsetAt(1490));
            assertEquals(25, store.queue(QUEUE).offsetAt(1490));
            assertEquals(25, store.queue(QUEUE).offsetAt(5000));
            assertEquals(positions.get(7), store.finder().positionAt(1065));
            assertEquals(positions.getFirst(), store.finder().positionAt(0));
            assertEquals(
                    store.status().appliedPosition(), store.finder().positionAt(Long.MAX_VALUE));
            reopen();
            StoreFeeder.applyRemaining(store);
        }
    }

    @Test
    void repeatedKeySearchFollowsAppendsAndReset() {
        long first = commitWithKey(1000);
        assertEquals(List.of(first), StoreReads.key(store, 5, 1000, 1001));
        long second = commitWithKey(1001);
        assertEquals(List.of(second, first), StoreReads.key(store, 5, 1000, 1001));
        commitWithKey(1002);
        assertEquals(List.of(second, first), StoreReads.key(store, 5, 1000, 1001));
        assertEquals(List.of(second, first), StoreReads.key(store, 5, 1000, 1001));

        store.log().reset(100, 1 << 20);
        feed = new StoreFeeder(store);
        long afterReset = commitWithKey(1001);

        assertEquals(List.of(afterReset), StoreReads.key(store, 5, 1000, 1001));
    }

    private long commitWithKey(long timeMs) {
        long position = feed.at(timeMs).message(QUEUE, "m", 5);
        feed.commit();
        return position;
    }

    @Test
    void findsKeysWithinTimeRange() {
        List<Long> positions = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            positions.add(feed.at(1000 + i).message(QUEUE, "m" + i, 5, 1000 + i));
            feed.commit();
        }
        for (int round = 0; round < 2; round++) {
            assertEquals(20, StoreReads.key(store, 5, 0, Long.MAX_VALUE).size());
            assertEquals(positions.get(19), StoreReads.key(store, 5, 0, Long.MAX_VALUE).getFirst());
            assertEquals(
                    List.of(positions.get(6), positions.get(5)),
                    StoreReads.key(store, 5, 1005, 1006));
            assertEquals(List.of(positions.get(3)), StoreReads.key(store, 1003, 0, 2000));
            assertEquals(List.of(), StoreReads.key(store, 1003, 1004, 2000));
            assertEquals(List.of(), StoreReads.key(store, 4711, 0, 2000));
            List<Long> first = new ArrayList<>();
            store.finder()
                    .byKey(
                            5,
                            0,
                            Long.MAX_VALUE,
                            position -> {
                                first.add(position);
                                return first.size() < 3;
                            });
            assertEquals(3, first.size());
            reopen();
            StoreFeeder.applyRemaining(store);
        }
    }

    @Test
    void acceptsOnlyPositionsWhereAMessageStarts() {
        long first = feed.message(QUEUE, "first message");
        long second = feed.message(QUEUE, "second message");
        feed.commit();

        for (int round = 0; round < 2; round++) {
            for (long position = 0; position < store.log().bounds().endPosition(); position++) {
                boolean isStart = position == first || position == second;
                assertEquals(
                        isStart, StoreReads.at(store, position) != null, "position " + position);
            }
            assertNull(StoreReads.at(store, 1 << 30));
            assertNull(StoreReads.at(store, -1));
            reopen();
            StoreFeeder.applyRemaining(store);
        }
    }

    @Test
    void hidesTrimmedMessages() {
        List<Long> positions = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            positions.add(feed.at(1000 + i).message(QUEUE, "m" + i, 9));
            feed.commit();
        }
        store.trim(positions.get(4));
        feed.message(OTHER, "later");
        feed.commit();

        for (int round = 0; round < 2; round++) {
            assertEquals(4, store.queue(QUEUE).minOffset());
            assertEquals(0, store.queue(OTHER).minOffset());
            assertEquals("4=m4", StoreReads.queue(store, QUEUE, 0).getFirst());
            assertNull(StoreReads.at(store, positions.get(3)));
            assertEquals("m4", StoreReads.at(store, positions.get(4)));
            assertEquals(6, StoreReads.key(store, 9, 0, Long.MAX_VALUE).size());
            assertEquals(4, store.queue(QUEUE).offsetAt(0));
            assertEquals(positions.get(4), store.status().trimmedPosition());
            reopen();
            StoreFeeder.applyRemaining(store);
        }
        store.trim(store.status().appliedPosition());
        assertEquals(10, store.queue(QUEUE).minOffset());
        assertEquals(10, store.queue(QUEUE).nextOffset());
        assertEquals(-1, store.finder().earliestStoreTimeMs());
    }

    @Test
    void keepsStateInOrderWithDeletions() {
        feed.put("b/2", "two").put("b/1", "one").put("a", "before").put("c", "behind").commit();
        reopen();
        StoreFeeder.applyRemaining(store);
        feed.delete("b/1").put("b/3", "three").put("b/2", "two again").commit();

        for (int round = 0; round < 2; round++) {
            assertEquals(
                    Map.of("b/2", "two again", "b/3", "three"), StoreReads.states(store, "b/"));
            assertNull(StoreReads.state(store, "b/1"));
            assertEquals("before", StoreReads.state(store, "a"));
            assertEquals(4, StoreReads.states(store, "").size());
            store.close();
            store = open(directory.resolve("group"));
        }
    }

    @Test
    void refusesSecondOpen() {
        WaystationException refused =
                assertThrows(
                        WaystationException.class, () -> open(directory.resolve("group")).close());

        assertEquals(Category.ERROR, refused.category());
    }

    @Test
    void refusesToApplyOutOfOrder() {
        feed.message(QUEUE, "one");
        LogFrame frame = feed.append();

        assertThrows(
                WaystationException.class,
                () -> store.apply(2, BatchRecord.of(frame.payload()), feed.changes()));
        feed.apply(frame);
        assertThrows(WaystationException.class, () -> feed.apply(frame));
        assertEquals(1, store.appliedIndex());
    }

    @Test
    void returnsSameIndexInstanceForQueue() {
        QueueIndex queue = store.queue(QUEUE);
        feed.message(QUEUE, "one");
        feed.commit();

        assertSame(queue, store.queue(QUEUE));
        assertEquals(1, queue.nextOffset());
        assertTrue(queue.isInMemory(0));
        assertTrue(queue.isInMemory(1));
    }

    @Test
    void continuesFromASnapshot() {
        for (int i = 0; i < 50; i++) {
            feed.message(QUEUE, "m" + i, i);
            feed.put("count", "" + (i + 1)).commit();
        }
        Path copy = directory.resolve("copy");
        store.snapshot(copy);
        feed.message(QUEUE, "later");
        feed.put("count", "51").commit();

        try (GroupStore restored = open(copy)) {
            StoreFeeder.applyRemaining(restored);
            assertEquals(50, restored.queue(QUEUE).nextOffset());
            assertEquals(50, StoreReads.queue(restored, QUEUE, 0).size());
            assertEquals("50", StoreReads.state(restored, "count"));
            StoreFeeder more = new StoreFeeder(restored);
            more.message(QUEUE, "in the copy");
            more.commit();
            assertEquals("50=in the copy", StoreReads.queue(restored, QUEUE, 50).getFirst());
        }
        assertEquals("50=later", StoreReads.queue(store, QUEUE, 50).getFirst());
        assertFalse(StoreReads.queue(store, QUEUE, 0).contains("50=in the copy"));
    }
}
