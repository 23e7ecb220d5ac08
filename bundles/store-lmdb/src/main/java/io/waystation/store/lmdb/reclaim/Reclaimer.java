package io.waystation.store.lmdb.reclaim;

import io.waystation.internal.store.PinLists;
import io.waystation.internal.store.ReclaimStatus;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.state.StateEnvironment;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Owns the thread that rewrites a store's segments. The thread exists only if the store has a
 * reclaim position and its owner has named the pins. Thread-safe.
 */
public final class Reclaimer {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final String threadName;
    private final Store store;
    private @Nullable PinRows pins;
    private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
    private volatile @Nullable ReclaimLoop loop;
    private boolean isClosed;

    /**
     * The parts of a store that reclaiming uses.
     *
     * @param replacement durably replaces segments with their rewrite and deletes them; returns
     *     false if one of them has been dropped
     * @param maintenance returns the end of the sealing and deleting that is due now
     * @param segmentBytes the size of a full segment
     * @param headroomBytes the free space below which freeing space goes before flushing
     * @param flushIntervalMs how often the durable state changes under a light load
     */
    public record Store(
            Segments segments,
            StateEnvironment state,
            BiPredicate<List<Segment>, SegmentRow> replacement,
            Supplier<Future<?>> maintenance,
            long segmentBytes,
            long headroomBytes,
            long flushIntervalMs) {}

    public Reclaimer(String threadName, Store store) {
        this.threadName = threadName;
        this.store = store;
    }

    /** Sets the state rows that pin entries. Only the first call has an effect. */
    public synchronized void allow(List<byte[]> prefixes, List<PinLists> lists) {
        if (pins == null) {
            pins = new PinRows(List.copyOf(prefixes), List.copyOf(lists));
        }
    }

    /** Starts the thread, unless it is running, not allowed or not needed. */
    public synchronized void startIfNeeded(long reclaimPosition) {
        if (reclaimPosition > 0 && pins != null && loop == null && !isClosed) {
            ReclaimLoop started = new ReclaimLoop(store, pins);
            loop = started;
            ended =
                    CompletableFuture.runAsync(
                            started, Thread.ofPlatform().name(threadName).daemon()::start);
        }
    }

    /**
     * Blocks while the disk lacks its headroom and the durable state allows more space to be freed.
     * Returns if nothing can be freed, because only later frames can then delete messages. The
     * caller must not hold the flush lock or the maintenance lock.
     */
    public void awaitRoom() {
        DiskSpace disk = new DiskSpace(store.segments().directory());
        if (disk.lacks(store.headroomBytes())) {
            awaitRoomOr(disk, store.maintenance().get()::isDone);
            ReclaimLoop current = loop;
            if (current != null) {
                awaitRoomOr(disk, current.hurry());
            }
        }
    }

    private void awaitRoomOr(DiskSpace disk, BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()
                && disk.lacks(store.headroomBytes())
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    public ReclaimStatus status(long reclaimPosition) {
        ReclaimLoop current = loop;
        return current == null
                ? ReclaimStatus.idleAt(reclaimPosition)
                : current.status(reclaimPosition);
    }

    /**
     * Abandons the current rewrite and waits for the thread to end, even if the caller is
     * interrupted.
     */
    public synchronized void stop() {
        if (loop != null) {
            loop.cancel();
            ended.join();
            loop = null;
        }
    }

    /** Stops the thread for good. */
    public synchronized void close() {
        isClosed = true;
        stop();
    }
}
