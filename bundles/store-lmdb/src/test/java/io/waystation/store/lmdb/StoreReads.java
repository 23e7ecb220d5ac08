package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Convenience methods that read from a store and return plain collections and strings. */
final class StoreReads {
    static final IntPredicate ALL_TAGS = tags -> true;
    private static final Limits WIDE = new Limits(7, 1 << 20, 1000);

    private StoreReads() {}

    /** Returns all messages of a queue from the given offset, each as {@code offset=body}. */
    static List<String> queue(GroupStore store, long queue, long from) {
        QueueIndex index = store.queue(queue);
        List<String> found = new ArrayList<>();
        long nextOffset = from;
        while (nextOffset < index.nextOffset()) {
            QueueRead read =
                    index.read(
                            nextOffset,
                            WIDE,
                            ALL_TAGS,
                            (offset, message) ->
                                    found.add(offset + "=" + StoreFeeder.text(message)));
            if (read.nextOffset() <= nextOffset) {
                throw new AssertionError("no progress at offset " + nextOffset);
            }
            nextOffset = read.nextOffset();
        }
        return found;
    }

    /** Returns the body of the message at a position, or null if there is none. */
    static @Nullable String at(GroupStore store, long position) {
        List<String> found = new ArrayList<>();
        boolean exists =
                store.finder()
                        .at(position, (offset, message) -> found.add(StoreFeeder.text(message)));
        return exists ? found.getFirst() : null;
    }

    /**
     * Returns the body of the scheduled message's entry at a position, or null if there is none.
     */
    static @Nullable String timer(GroupStore store, long position) {
        List<String> found = new ArrayList<>();
        boolean exists =
                store.finder()
                        .entryAt(
                                position,
                                EntryKind.TIMER,
                                body -> found.add(StoreFeeder.text(body)));
        return exists ? found.getFirst() : null;
    }

    /** Returns the positions for a key at which there is a readable message, newest first. */
    static List<Long> readableByKey(GroupStore store, long key, long fromMs) {
        return key(store, key, fromMs, Long.MAX_VALUE).stream()
                .filter(position -> at(store, position) != null)
                .toList();
    }

    static List<Long> key(GroupStore store, long key, long fromMs, long toMs) {
        List<Long> found = new ArrayList<>();
        store.finder().byKey(key, fromMs, toMs, found::add);
        return found;
    }

    static @Nullable String state(GroupStore store, String key) {
        byte[] value = store.state().get(key.getBytes(StandardCharsets.UTF_8));
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    /**
     * Returns all state entries with a key prefix, and asserts that the scan visits them in key
     * order.
     */
    static Map<String, String> states(GroupStore store, String prefix) {
        TreeMap<String, String> found = new TreeMap<>();
        byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
        List<String> order = new ArrayList<>();
        store.state()
                .scan(
                        start,
                        start,
                        (key, value) -> {
                            String name = new String(key, StandardCharsets.UTF_8);
                            order.add(name);
                            found.put(name, new String(value, StandardCharsets.UTF_8));
                            return true;
                        });
        if (!order.equals(new ArrayList<>(found.keySet()))) {
            throw new AssertionError("not in order: " + order);
        }
        return found;
    }
}
