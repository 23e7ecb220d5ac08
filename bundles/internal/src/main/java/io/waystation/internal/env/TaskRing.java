package io.waystation.internal.env;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A bounded, lock-free, multi-producer single-consumer queue. A producer claims a slot by
 * compare-and-set on the tail and then fills it.
 */
final class TaskRing {
    private final AtomicReferenceArray<@Nullable Runnable> slots;
    private final int mask;
    private final AtomicLong tail = new AtomicLong();
    private final AtomicLong head = new AtomicLong();

    /** Creates a ring whose capacity is rounded up to a power of two. */
    TaskRing(int capacity) {
        int size = Integer.highestOneBit(Math.max(2, capacity - 1)) << 1;
        this.slots = new AtomicReferenceArray<>(size);
        this.mask = size - 1;
    }

    /** Adds a task. Returns false if the ring is full or closed. */
    boolean offer(Runnable task) {
        long at;
        do {
            at = tail.get();
            if (at - head.get() > mask) {
                return false;
            }
        } while (!tail.compareAndSet(at, at + 1));
        slots.setRelease((int) at & mask, task);
        return true;
    }

    /**
     * Removes and returns the next task, or null if the ring is empty or the next slot is not
     * filled yet. Consumer thread only.
     */
    @Nullable Runnable poll() {
        long at = head.getPlain();
        int slot = (int) at & mask;
        Runnable task = slots.getAcquire(slot);
        if (task != null) {
            slots.setPlain(slot, null);
            head.setRelease(at + 1);
        }
        return task;
    }

    /** Closes the ring if it is empty, so that no accepted task is lost. Consumer thread only. */
    boolean closeIfEmpty() {
        return tail.compareAndSet(head.getPlain(), Long.MAX_VALUE);
    }

    /** Returns the total number of tasks removed. Consumer thread only. */
    long consumedCount() {
        return head.getPlain();
    }

    /** Returns the total number of slots claimed, including those not filled yet. */
    long producedCount() {
        return tail.get();
    }
}
