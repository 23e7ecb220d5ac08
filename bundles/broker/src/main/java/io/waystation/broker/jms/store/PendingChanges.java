package io.waystation.broker.jms.store;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The master's row changes that are not committed yet. They are hashed, because every message
 * changes several rows. A table's changes are sorted only if it is scanned, once for each flush.
 */
final class PendingChanges {
    private Map<Key, Change> unflushed = new LinkedHashMap<>();
    private Map<Key, Change> flushed = new LinkedHashMap<>();

    /** The flushes with changes that are not committed. Usually there is at most one. */
    private int flushesInFlight;

    /** The latest changes of the tables that were scanned since the last flush, by table letter. */
    private final Map<Byte, NavigableMap<byte[], Change>> sorted = new HashMap<>();

    /** A put or deletion. Compared by identity. */
    static final class Change {
        private final Key key;
        final byte @Nullable [] value;

        /** Whether the row did not exist before the log entry that holds this change. */
        final boolean isNew;

        private Change(Key key, byte @Nullable [] value, boolean isNew) {
            this.key = key;
            this.value = value;
            this.isNew = isNew;
        }

        byte[] key() {
            return key.bytes;
        }
    }

    /** Comparable, so that keys that a client has chosen to collide cannot slow the maps down. */
    private static final class Key implements Comparable<Key> {
        final byte[] bytes;
        final int hash;

        Key(byte[] bytes) {
            this.bytes = bytes;
            int mixed = 0;
            // Arrays.hashCode would give the same hash to ids that differ by 225.
            for (byte next : bytes) {
                mixed = mixed * 0x01000193 + next;
            }
            hash = mixed;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && Arrays.equals(bytes, key.bytes);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public int compareTo(Key other) {
            return Arrays.compareUnsigned(bytes, other.bytes);
        }
    }

    /**
     * Records a change. An insertion and a deletion before the same flush cancel out.
     *
     * @param value null for a deletion
     * @param isAbsent whether the row is known not to exist
     */
    void add(byte[] bytes, byte @Nullable [] value, boolean isAbsent) {
        Key key = new Key(bytes);
        unflushed.compute(
                key,
                (same, before) -> {
                    boolean isNew = before == null ? isAbsent : before.isNew;
                    return value == null && isNew ? null : new Change(same, value, isNew);
                });
        NavigableMap<byte[], Change> table =
                sorted.isEmpty() ? null : sorted.get(Table.letterOf(bytes));
        if (table != null) {
            table.compute(bytes, (_, _) -> latest(key));
        }
    }

    /** Returns the latest change of a row, or null if it has none. */
    @Nullable Change get(byte[] key) {
        return latest(new Key(key));
    }

    /**
     * Returns the latest changes of the table that a key belongs to. Some may be committed by now.
     * The caller must not keep or modify the map.
     */
    NavigableMap<byte[], Change> ofTable(byte[] key) {
        return sorted.computeIfAbsent(Table.letterOf(key), this::sort);
    }

    /** Returns the changes since the last flush, which stay pending until {@link #committed}. */
    List<Change> flush() {
        sorted.clear();
        if (unflushed.isEmpty()) {
            return List.of();
        }
        List<Change> changes = List.copyOf(unflushed.values());
        if (flushesInFlight++ == 0) {
            flushed = unflushed;
        } else {
            flushed.putAll(unflushed);
        }
        unflushed = LinkedHashMap.newLinkedHashMap(changes.size());
        return changes;
    }

    void committed(List<Change> changes) {
        if (!changes.isEmpty() && --flushesInFlight == 0) {
            flushed = new LinkedHashMap<>();
        } else {
            changes.forEach(change -> flushed.remove(change.key, change));
        }
    }

    boolean hasUnflushed() {
        return !unflushed.isEmpty();
    }

    int size() {
        return flushed.size() + unflushed.size();
    }

    private @Nullable Change latest(Key key) {
        Change change = unflushed.get(key);
        return change == null ? flushed.get(key) : change;
    }

    private NavigableMap<byte[], Change> sort(byte letter) {
        NavigableMap<byte[], Change> table = new TreeMap<>(Arrays::compareUnsigned);
        for (Map<Key, Change> changes : List.of(flushed, unflushed)) {
            for (Change change : changes.values()) {
                if (Table.letterOf(change.key()) == letter) {
                    table.put(change.key(), change);
                }
            }
        }
        return table;
    }
}
