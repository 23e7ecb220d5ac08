package io.waystation.broker.group.state;

import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.TreeSet;

/**
 * An in-memory cache of the scheduled or half messages that are due first, ordered by due time. All
 * later messages are kept only in the state table. Confined to the group's executor.
 */
public final class DueWindow {
    private static final int SIZE = 4096;
    private static final DueEntry START = new DueEntry(0, 0);

    private final byte prefix;
    private final StateTable table;
    private final TreeSet<DueEntry> loaded = new TreeSet<>();

    private boolean hasNewEarliest;

    /**
     * The first entry that is not loaded from the state table, or null if all entries are in
     * memory.
     */
    private @Nullable DueEntry firstUnloaded = START;

    /**
     * Creates an empty window that loads its entries on first use.
     *
     * @param prefix the key prefix of the entries in the state table
     */
    DueWindow(byte prefix, StateTable table) {
        this.prefix = prefix;
        this.table = table;
    }

    public void add(DueEntry due) {
        if (firstUnloaded == null || due.compareTo(firstUnloaded) < 0) {
            loaded.add(due);
            hasNewEarliest |= loaded.first().equals(due);
            if (loaded.size() > 2 * SIZE) {
                firstUnloaded = loaded.pollLast();
            }
        }
    }

    /**
     * Removes an entry that is no longer pending at this due time, or that must be skipped until
     * the next {@link #restart}.
     */
    public void remove(DueEntry due) {
        loaded.remove(due);
    }

    /** Clears the window, so that it is reloaded from the start of the state table. */
    public void restart() {
        loaded.clear();
        firstUnloaded = START;
    }

    /**
     * Returns whether an entry that is due before all others was added since the last call, and
     * resets that flag.
     */
    public boolean takeHasNewEarliest() {
        boolean isNew = hasNewEarliest;
        hasNewEarliest = false;
        return isNew;
    }

    /**
     * Returns the entries in memory, earliest first. Loads the next entries from the state table if
     * the window is empty.
     */
    public Iterator<DueEntry> iterator() {
        if (loaded.isEmpty() && firstUnloaded != null) {
            load(firstUnloaded);
        }
        return loaded.iterator();
    }

    private void load(DueEntry from) {
        firstUnloaded = null;
        table.scan(
                StateKeys.prefix(prefix),
                StateKeys.due(prefix, from),
                (key, value) -> {
                    DueEntry due = StateKeys.due(key);
                    if (loaded.size() == SIZE) {
                        firstUnloaded = due;
                        return false;
                    }
                    return loaded.add(due);
                });
    }
}
