package io.waystation.store.lmdb.state;

import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.ReadView;
import io.waystation.store.lmdb.index.StoreProgress;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The store's key-value state table, which overlays unflushed in-memory changes on the entries in
 * LMDB. A single lock, which is never held during disk I/O, makes a frame's state changes and
 * messages visible atomically. Thread-safe.
 */
public final class LmdbStateTable implements StateTable {
    private final StateEnvironment environment;
    private final Object lock = new Object();

    /** The changes that are not yet in LMDB, oldest first. The last table receives new changes. */
    private final List<MemTable> tables = new ArrayList<>();

    public LmdbStateTable(StateEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Starts and returns a new table for subsequent changes. The previous table becomes immutable.
     */
    public MemTable startTable() {
        MemTable table = new MemTable();
        synchronized (lock) {
            tables.add(table);
        }
        return table;
    }

    /** Applies a frame's state changes, and atomically publishes them and the frame to readers. */
    public void apply(StateChanges changes, StoreProgress progress, long index, long endPosition) {
        changes.forEach((key, value) -> StateKeys.check(key));
        synchronized (lock) {
            changes.visit(tables.getLast()::put);
            progress.publish(index, endPosition);
        }
    }

    /** Removes a table from memory once its changes are in LMDB. */
    public void evict(MemTable table) {
        synchronized (lock) {
            tables.remove(table);
        }
    }

    /** Discards all in-memory changes. */
    public void clear() {
        synchronized (lock) {
            tables.clear();
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        StateKeys.check(key);
        ReadView view;
        synchronized (lock) {
            for (int i = tables.size() - 1; i >= 0; i--) {
                MemTable.Change change = tables.get(i).get(key);
                if (change != null) {
                    return change.value() == null ? null : change.value().clone();
                }
            }
            view = environment.read();
        }
        try (view) {
            return view.exact(StateKeys.state(view.newKey(), key)) ? value(view) : null;
        }
    }

    @Override
    public void scan(byte[] prefix, byte[] from, Visitor visitor) {
        scan(prefix, from, Integer.MAX_VALUE, visitor);
    }

    @Override
    public void scan(byte[] prefix, byte[] from, int limit, Visitor visitor) {
        byte[] start = Arrays.compareUnsigned(prefix, from) > 0 ? prefix : from;
        MergedChanges changes;
        ReadView view;
        synchronized (lock) {
            changes = new MergedChanges(tables, prefix, start, limit);
            view = environment.read();
        }
        try (view) {
            merge(changes, new StoredCursor(view, prefix, start), limit, visitor);
        }
    }

    private static void merge(
            MergedChanges changes, StoredCursor stored, int limit, Visitor visitor) {
        Map.Entry<byte[], MemTable.Change> change = changes.next();
        byte[] storedKey = stored.first();
        int left = limit;
        while (left > 0 && (change != null || storedKey != null)) {
            int order = compare(change, storedKey);
            if (order <= 0 && change != null) {
                byte[] value = change.getValue().value();
                if (value != null) {
                    left = visitor.visit(change.getKey().clone(), value.clone()) ? left - 1 : 0;
                }
                change = changes.next();
            } else if (storedKey != null) {
                left = visitor.visit(storedKey, stored.value()) ? left - 1 : 0;
            }
            if (order >= 0) {
                storedKey = stored.next();
            }
        }
    }

    private static int compare(
            Map.@Nullable Entry<byte[], MemTable.Change> change, byte @Nullable [] storedKey) {
        if (change == null) {
            return 1;
        }
        return storedKey == null ? -1 : Arrays.compareUnsigned(change.getKey(), storedKey);
    }

    static byte[] value(ReadView view) {
        ByteBuffer checked = StateEnvironment.verifiedValue(view);
        byte[] value = new byte[checked.limit() - CheckedValue.HEADER_LENGTH];
        checked.get(CheckedValue.HEADER_LENGTH, value);
        return value;
    }

    /** A cursor over the keys in LMDB that start with a prefix. */
    private static final class StoredCursor {
        private final ReadView view;
        private final byte[] prefix;
        private final byte[] start;

        StoredCursor(ReadView view, byte[] prefix, byte[] start) {
            this.view = view;
            this.prefix = prefix;
            this.start = start;
        }

        byte @Nullable [] first() {
            ByteBuffer key = StateKeys.state(view.newKey(), start);
            return key(view.ceiling(key, StateKeys.TAG_LENGTH));
        }

        byte @Nullable [] next() {
            // Compare only the key's tag byte, so that the cursor stops after the last state entry
            // and does not reach keys of other kinds.
            ByteBuffer key = StateKeys.state(view.newKey(), start);
            return key(view.next(key, StateKeys.TAG_LENGTH));
        }

        private byte @Nullable [] key(boolean found) {
            byte[] key = found ? StateKeys.stateKey(view.key()) : null;
            return key != null && StateKeys.startsWith(key, prefix) ? key : null;
        }

        byte[] value() {
            return LmdbStateTable.value(view);
        }
    }
}
