package io.waystation.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Contract tests for {@link GroupStore} and the queue indexes, message finder and state table that
 * it provides.
 */
abstract class GroupStoreContract extends StoreFixture {
    private static final Limits ALL = new Limits(1000, 1 << 20, 1000);

    @Test
    void hidesUnappliedRecords() {
        append(frame(record(new TestMessage("a", 0, 5))));
        assertEquals(0, queue().nextOffset());
        assertEquals(List.of(), bodies(0));
        assertFalse(store.finder().at(48, (offset, message) -> true));
        assertEquals(List.of(), byKey(5, 0, Long.MAX_VALUE));
        assertEquals(-1, store.finder().earliestStoreTimeMs());
        apply(NO_CHANGES);
        assertEquals(1, queue().nextOffset());
        assertEquals(List.of("a"), bodies(0));
        assertTrue(store.finder().at(48, (offset, message) -> text(message).equals("a")));
    }

    @Test
    void appliesFramesWithoutRecord() {
        append(frame(TERM_1, FrameKind.NO_OP, ByteBuffer.allocate(0)));
        apply(NO_CHANGES);
        assertEquals(1, store.appliedIndex());
        store("a");
        assertEquals(2, store.appliedIndex());
        assertEquals(List.of("a"), bodies(0));
    }

    @Test
    void findsNonMessageEntriesByPositionUntilTrimmed() {
        BatchRecord record = recordOf(EntryKind.TIMER, "waits");
        append(frame(record));
        long position = record.position() + BatchRecord.HEADER_LENGTH;
        assertEquals(List.of(), entries(position, EntryKind.TIMER), "not applied");
        apply(NO_CHANGES);
        long message = store("a");
        assertEquals(List.of("waits"), entries(position, EntryKind.TIMER));
        assertEquals(List.of(), entries(position, EntryKind.HALF));
        assertEquals(List.of(), entries(position + 1, EntryKind.TIMER));
        assertEquals(List.of(), entries(message, EntryKind.TIMER));
        assertFalse(store.finder().at(position, (offset, shown) -> true), "is no message");
        reopen();
        assertEquals(List.of("waits"), entries(position, EntryKind.TIMER));
        store.trim(message);
        assertEquals(List.of(), entries(position, EntryKind.TIMER));
    }

    private List<String> entries(long position, int kind) {
        List<String> bodies = new ArrayList<>();
        boolean isFound = store.finder().entryAt(position, kind, body -> bodies.add(text(body)));
        assertEquals(isFound, !bodies.isEmpty());
        return bodies;
    }

    @Test
    void readsWithinLimits() {
        store("aaaa", "bbbb", "cccc", "dddd");
        assertEquals(List.of("aaaa", "bbbb"), bodies(0, new Limits(2, 1000, 100), tags -> true));
        assertEquals(List.of("bbbb", "cccc"), bodies(1, new Limits(9, 8, 100), tags -> true));
        assertEquals(List.of("aaaa"), bodies(0, new Limits(9, 1, 100), tags -> true));
        assertEquals(
                List.of("aaaa", "bbbb", "cccc"), bodies(0, new Limits(9, 1000, 3), tags -> true));
        QueueRead read =
                queue().read(1, new Limits(2, 1000, 100), tags -> true, (offset, message) -> true);
        assertEquals(new QueueRead(3, 2), read);
    }

    @Test
    void doesNotCountMessagesRejectedBySink() {
        store("a", "b", "c");
        List<String> accepted = new ArrayList<>();
        QueueRead read =
                queue().read(
                                0,
                                new Limits(2, 1000, 100),
                                tags -> true,
                                (offset, message) -> {
                                    boolean isAccepted = offset != 0;
                                    if (isAccepted) {
                                        accepted.add(text(message));
                                    }
                                    return isAccepted;
                                });
        assertEquals(List.of("b", "c"), accepted);
        assertEquals(new QueueRead(3, 2), read);
    }

    @Test
    void skipsMessagesWithFilteredTags() {
        store(new TestMessage("a", 1), new TestMessage("b", 2), new TestMessage("c", 1));
        assertEquals(List.of("a", "c"), bodies(0, ALL, tags -> tags == 1));
        QueueRead read = queue().read(0, ALL, tags -> tags == 9, (offset, message) -> true);
        assertEquals(new QueueRead(3, 0), read);
    }

    @Test
    void appliesStateChangesInOrder() {
        store("a");
        append(frame(record(new TestMessage("b", 0))));
        StateChanges changes = new StateChanges();
        changes.put(key("a1"), key("x"));
        changes.put(key("a1"), key("y"));
        changes.put(key("a2"), key("gone"));
        changes.delete(key("a2"));
        changes.put(new byte[] {'a', (byte) 0xFF}, key("high"));
        changes.put(key("b"), key("other"));
        assertNull(store.state().get(key("a1")));
        apply(changes);
        changes.clear();
        assertEquals("y", text(ByteBuffer.wrap(get("a1"))));
        assertNull(store.state().get(key("a2")));
        assertEquals(List.of("y", "high"), scan("a", "a"));
        assertEquals(List.of("high"), scan("a", "a2"));
        reopen();
        assertEquals(List.of("y", "high"), scan("a", "a"));
        assertEquals(List.of("other"), scan("b", "a"));
    }

    @Test
    void stopsStateScanWhenVisitorReturnsFalse() {
        append(frame(record(new TestMessage("a", 0))));
        StateChanges changes = new StateChanges();
        changes.put(key("k1"), key("1"));
        changes.put(key("k2"), key("2"));
        apply(changes);
        List<String> seen = new ArrayList<>();
        store.state()
                .scan(
                        key("k"),
                        key("k"),
                        (key, value) -> {
                            seen.add(text(ByteBuffer.wrap(value)));
                            return false;
                        });
        assertEquals(List.of("1"), seen);
    }

    @Test
    void limitsAStateScanToTheFirstEntriesThatExist() {
        append(frame(record(new TestMessage("a", 0))));
        StateChanges stored = new StateChanges();
        List.of("k1", "k2", "k4", "k6").forEach(name -> stored.put(key(name), key(name)));
        apply(stored);
        reopen();
        append(frame(record(new TestMessage("b", 0))));
        StateChanges recent = new StateChanges();
        List.of("k1", "k2").forEach(name -> recent.delete(key(name)));
        List.of("k3", "k5", "k7", "l").forEach(name -> recent.put(key(name), key(name)));
        apply(recent);

        List<String> all = List.of("k3", "k4", "k5", "k6", "k7");
        for (int limit = 0; limit <= all.size() + 1; limit++) {
            List<String> seen = new ArrayList<>();
            store.state()
                    .scan(
                            key("k"),
                            key("k"),
                            limit,
                            (key, value) -> seen.add(text(ByteBuffer.wrap(value))));
            assertEquals(all.stream().limit(limit).toList(), seen);
        }
    }

    @Test
    void keepsMessagesAfterReopen() {
        store("a", "b");
        append(frame(record(new TestMessage("c", 0))));
        reopen();
        long applied = store.appliedIndex();
        assertTrue(applied <= 1, "applied " + applied);
        while (store.appliedIndex() < 2) {
            apply(NO_CHANGES);
        }
        assertEquals(List.of("a", "b", "c"), bodies(0));
        assertEquals(3, queue().nextOffset());
    }

    @Test
    void hidesTrimmedMessages() {
        setTime(1000);
        long first = store(new TestMessage("a", 0, 5));
        setTime(2000);
        long second = store(new TestMessage("b", 0, 5));
        setTime(3000);
        store("c");
        store.trim(second - BatchRecord.HEADER_LENGTH);
        assertEquals(1, queue().minOffset());
        assertEquals(3, queue().nextOffset());
        assertEquals(List.of("b", "c"), bodies(0));
        assertFalse(store.finder().at(first, (offset, message) -> true));
        assertEquals(List.of(second), byKey(5, 0, Long.MAX_VALUE));
        assertEquals(2000, store.finder().earliestStoreTimeMs());
        store("d");
        reopen();
        assertEquals(1, queue().minOffset());
        assertEquals(List.of("b", "c", "d"), bodies(0));
    }

    @Test
    void hidesMessagesBelowTheFirstOffset() {
        long first = store("a");
        long second = store("b", "c");
        store.reclaim(second, Map.of(QUEUE, 2L));
        store("d");
        store.reclaim(first, Map.of(QUEUE, 1L));
        store("e");
        for (int life = 0; life < 2; life++) {
            assertEquals(second, store.reclaimStatus().position());
            assertEquals(2, queue().minOffset());
            assertEquals(2, queue().offsetAt(0));
            assertEquals(2, queue().offsetFrom(first));
            assertEquals(List.of("c", "d", "e"), bodies(0));
            assertFalse(store.finder().at(second, (offset, message) -> true));
            reopen();
        }
    }

    @Test
    void neverReclaimsFutureMessages() {
        store("a");
        long end = log().bounds().endPosition();
        store.reclaim(Long.MAX_VALUE, Map.of(QUEUE, Long.MAX_VALUE));
        store("b");
        assertEquals(end, store.reclaimStatus().position());
        assertEquals(List.of("b"), bodies(0));
    }

    @Test
    void continuesOffsetsAfterFullTrim() {
        store("a", "b");
        store.trim(log().bounds().endPosition());
        assertEquals(2, queue().minOffset());
        assertEquals(2, queue().nextOffset());
        assertEquals(List.of(), bodies(0));
        assertEquals(-1, store.finder().earliestStoreTimeMs());
        store("c");
        assertEquals(2, queue().minOffset());
        assertEquals(List.of("c"), bodies(2));
    }

    @Test
    void findsByKeyNewestFirst() {
        setTime(1000);
        long first = store(new TestMessage("a", 0, 5, 6));
        setTime(2000);
        long second = store(new TestMessage("b", 0, 6));
        setTime(3000);
        long third = store(new TestMessage("c", 0, 6));
        assertEquals(List.of(third, second, first), byKey(6, 0, Long.MAX_VALUE));
        assertEquals(List.of(second), byKey(6, 1500, 2500));
        assertEquals(List.of(first), byKey(5, 0, Long.MAX_VALUE));
        List<Long> seen = new ArrayList<>();
        store.finder().byKey(6, 0, Long.MAX_VALUE, position -> !seen.add(position));
        assertEquals(List.of(third), seen);
    }

    @Test
    void findsMessageOnlyAtItsStartPosition() {
        long position = store("a", "b");
        assertTrue(store.finder().at(position, (offset, message) -> true));
        assertFalse(store.finder().at(position + 1, (offset, message) -> true));
        assertFalse(store.finder().at(log().bounds().endPosition(), (offset, message) -> true));
    }

    @Test
    void findsOffsetsByTime() {
        setTime(1000);
        store("a", "b");
        setTime(2000);
        store("c");
        assertEquals(0, queue().offsetAt(0));
        assertEquals(0, queue().offsetAt(1000));
        assertEquals(2, queue().offsetAt(1001));
        assertEquals(2, queue().offsetAt(2000));
        assertEquals(3, queue().offsetAt(2001));
    }

    @Test
    void returnsSameQueueIndexWhileOpen() {
        QueueIndex before = queue();
        store("a");
        assertSame(before, queue());
        assertEquals(1, before.nextOffset());
    }

    @Test
    void refusesToBeOpenedTwice() {
        assertRefused(Category.ERROR, () -> openAt(directory.resolve("store")));
        store("a");
        assertEquals(List.of("a"), bodies(0));
    }

    @Test
    void continuesFromASnapshot() {
        append(frame(record(new TestMessage("a", 0))));
        StateChanges changes = new StateChanges();
        changes.put(key("k"), key("v"));
        apply(changes);
        Path target = directory.resolve("snapshot");
        store.snapshot(target);
        store("only here");
        GroupStore original = store;
        store = openAt(target);
        try {
            while (store.appliedIndex() < log().bounds().lastIndex()) {
                apply(NO_CHANGES);
            }
            assertEquals(List.of("a"), bodies(0));
            assertEquals("v", text(ByteBuffer.wrap(get("k"))));
            assertEquals(1, queue().nextOffset());
            assertEquals(1, log().bounds().lastIndex());
        } finally {
            store.close();
            store = original;
        }
        assertEquals(List.of("a", "only here"), bodies(0));
    }

    private QueueIndex queue() {
        return store.queue(QUEUE);
    }

    private List<String> bodies(long from) {
        return bodies(from, ALL, tags -> true);
    }

    private List<String> bodies(long from, Limits limits, IntPredicate tags) {
        List<String> bodies = new ArrayList<>();
        queue().read(from, limits, tags, (offset, message) -> bodies.add(text(message)));
        return bodies;
    }

    private List<Long> byKey(long hash, long fromMs, long toMs) {
        List<Long> positions = new ArrayList<>();
        store.finder().byKey(hash, fromMs, toMs, positions::add);
        return positions;
    }

    private List<String> scan(String prefix, String from) {
        List<String> values = new ArrayList<>();
        store.state()
                .scan(
                        key(prefix),
                        key(from),
                        (key, value) -> values.add(text(ByteBuffer.wrap(value))));
        return values;
    }

    private byte[] get(String key) {
        byte[] value = store.state().get(key(key));
        assertNotNull(value, key);
        return value;
    }

    private static byte[] key(String text) {
        return text.getBytes(UTF_8);
    }
}
