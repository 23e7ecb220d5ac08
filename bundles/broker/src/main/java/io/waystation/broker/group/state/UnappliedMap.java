package io.waystation.broker.group.state;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A map of the values that the master has written but that are not applied yet. Each value records
 * the position of its log entry, so that it can be dropped once applied or rolled back. Confined to
 * the group's executor.
 */
final class UnappliedMap<K, V> {
    private final Map<K, PositionedValue<V>> values = new HashMap<>();
    private final ArrayDeque<Put<K, V>> puts = new ArrayDeque<>();
    private long appliedEnd;

    private record PositionedValue<V>(@Nullable V value, long position) {}

    private record Put<K, V>(K key, long position, @Nullable PositionedValue<V> previous) {}

    boolean contains(K key) {
        return values.containsKey(key);
    }

    /**
     * Returns the unapplied value of a key. Returns null both for a deleted key and for a key
     * without an unapplied write; use {@link #contains} to distinguish the two.
     */
    @Nullable V get(K key) {
        PositionedValue<V> found = values.get(key);
        return found == null ? null : found.value;
    }

    Set<K> keys() {
        return Collections.unmodifiableSet(values.keySet());
    }

    void put(K key, @Nullable V value, long position) {
        puts.addLast(
                new Put<>(key, position, values.put(key, new PositionedValue<>(value, position))));
    }

    /** Drops the values written before the given position, because they are now applied. */
    void applied(long endPosition) {
        appliedEnd = endPosition;
        for (Put<K, V> first = puts.peekFirst();
                first != null && first.position < endPosition;
                first = puts.peekFirst()) {
            puts.removeFirst();
            PositionedValue<V> found = values.get(first.key);
            if (found != null && found.position == first.position) {
                values.remove(first.key);
            }
        }
    }

    /** Rolls back the values written at or after the given position. */
    void undo(long fromPosition) {
        for (Put<K, V> last = puts.peekLast();
                last != null && last.position >= fromPosition;
                last = puts.peekLast()) {
            puts.removeLast();
            if (last.previous != null && last.previous.position >= appliedEnd) {
                values.put(last.key, last.previous);
            } else {
                values.remove(last.key);
            }
        }
    }

    void clear() {
        values.clear();
        puts.clear();
    }
}
