package io.waystation.broker.jms.store;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Writes the changed packs of all {@linkplain PackedTable packed tables} before each flush, and
 * limits the memory of their caches.
 */
public final class Packs {
    private static final int CACHED_ITEMS_MAX = 1 << 16;
    private static final int CACHED_ITEMS_AFTER_EVICTION = CACHED_ITEMS_MAX / 8 * 7;

    /** A pack needs about as much memory as this many items. */
    private static final int PACK_WEIGHT = 4;

    final Rows rows;
    private final List<Pack<?>> changed = new ArrayList<>();

    /** The saved packs, the least recently loaded or saved first. */
    private final SequencedSet<Pack<?>> cached = new LinkedHashSet<>();

    private int cachedWeight;
    private boolean isSaveScheduled;

    public Packs(Rows rows) {
        this.rows = rows;
    }

    /** Brings the rows up to date with the packs, so that a scan finds every item. */
    public void save() {
        for (Pack<?> pack : changed) {
            pack.save(rows);
            if (pack.isEmpty()) {
                evict(pack);
            } else {
                cache(pack);
            }
        }
        changed.clear();
        if (cachedWeight > CACHED_ITEMS_MAX) {
            while (cachedWeight > CACHED_ITEMS_AFTER_EVICTION) {
                evict(cached.getFirst());
            }
        }
    }

    /** Evicts packs if the cache is full. */
    void makeRoom() {
        if (cachedWeight > CACHED_ITEMS_MAX) {
            save();
        }
    }

    void changed(Pack<?> pack) {
        if (pack.isChanged) {
            return;
        }
        pack.isChanged = true;
        changed.add(pack);
        if (!isSaveScheduled) {
            isSaveScheduled = true;
            rows.beforeFlush(() -> {
                isSaveScheduled = false;
                save();
            });
        }
    }

    void cache(Pack<?> pack) {
        cached.addLast(pack);
        cachedWeight -= pack.weight;
        pack.weight = PACK_WEIGHT + pack.slots();
        cachedWeight += pack.weight;
    }

    private void evict(Pack<?> pack) {
        cached.remove(pack);
        cachedWeight -= pack.weight;
        pack.table.evict(pack);
    }
}
