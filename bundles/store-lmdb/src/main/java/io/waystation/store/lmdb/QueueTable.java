package io.waystation.store.lmdb;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Maps queue numbers to their indexes. It is an open-addressing hash table, so lookups neither
 * allocate nor lock. Entries are never removed. Thread-safe.
 */
final class QueueTable {
    private static final int INITIAL_CAPACITY = 64;

    private volatile AtomicReferenceArray<LmdbQueueIndex> slots =
            new AtomicReferenceArray<>(INITIAL_CAPACITY);
    private int size;

    @Nullable LmdbQueueIndex get(long queue) {
        return find(slots, queue);
    }

    /**
     * Returns a queue's index, creating it if necessary. The factory is called without holding a
     * lock.
     */
    LmdbQueueIndex getOrCreate(long queue, LongFunction<LmdbQueueIndex> factory) {
        LmdbQueueIndex found = get(queue);
        return found == null ? add(factory.apply(queue)) : found;
    }

    private synchronized LmdbQueueIndex add(LmdbQueueIndex created) {
        LmdbQueueIndex other = find(slots, created.queue());
        if (other != null) {
            return other;
        }
        if (++size * 2 > slots.length()) {
            AtomicReferenceArray<LmdbQueueIndex> larger =
                    new AtomicReferenceArray<>(slots.length() * 2);
            forEach(index -> put(larger, index));
            slots = larger;
        }
        put(slots, created);
        return created;
    }

    void forEach(Consumer<LmdbQueueIndex> action) {
        AtomicReferenceArray<LmdbQueueIndex> all = slots;
        for (int i = 0; i < all.length(); i++) {
            LmdbQueueIndex index = all.get(i);
            if (index != null) {
                action.accept(index);
            }
        }
    }

    private static void put(AtomicReferenceArray<LmdbQueueIndex> slots, LmdbQueueIndex index) {
        int slot = slotOf(slots, index.queue());
        while (slots.get(slot) != null) {
            slot = (slot + 1) & (slots.length() - 1);
        }
        slots.set(slot, index);
    }

    private static @Nullable LmdbQueueIndex find(
            AtomicReferenceArray<LmdbQueueIndex> slots, long queue) {
        int slot = slotOf(slots, queue);
        LmdbQueueIndex index = slots.getAcquire(slot);
        while (index != null && index.queue() != queue) {
            slot = (slot + 1) & (slots.length() - 1);
            index = slots.getAcquire(slot);
        }
        return index;
    }

    private static int slotOf(AtomicReferenceArray<LmdbQueueIndex> slots, long queue) {
        long mixed = queue * 0x9E37_79B9_7F4A_7C15L;
        return (int) (mixed >>> 32) & (slots.length() - 1);
    }
}
