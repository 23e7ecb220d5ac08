package io.waystation.store.lmdb;

import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.index.FirstOffsets;
import io.waystation.store.lmdb.index.KeyList;
import io.waystation.store.lmdb.index.LogGaps;
import io.waystation.store.lmdb.index.StoreProgress;
import io.waystation.store.lmdb.state.LmdbStateTable;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * Applies log frames to the in-memory queue index, key index and key-value state. The changes are
 * grouped into {@link Generation}s, which are flushed to LMDB in order. One thread applies frames,
 * the flusher thread freezes and removes generations, and any thread may read them.
 */
final class Indexer {
    private final StoreProgress progress;
    private final LogGaps gaps;
    private final LmdbStateTable state;
    private final QueueTable queues;
    private final LongFunction<LmdbQueueIndex> queueFactory;
    private final FlushPolicy policy;

    /**
     * The generations in memory, oldest first; the last one receives applied frames. The array is
     * copy-on-write.
     */
    private volatile Generation[] generations;

    /** The rows of the first offsets that are stored with the next frame. */
    private final StateChanges raisedOffsets = new StateChanges();

    private long lastNumber;
    private @Nullable LmdbQueueIndex lastQueue;

    /** Creates an indexer with one empty generation. */
    Indexer(
            StoreProgress progress,
            LogGaps gaps,
            LmdbStateTable state,
            QueueTable queues,
            LongFunction<LmdbQueueIndex> queueFactory,
            FlushPolicy policy) {
        this.progress = progress;
        this.gaps = gaps;
        this.state = state;
        this.queues = queues;
        this.queueFactory = queueFactory;
        this.policy = policy;
        this.generations = new Generation[] {newGeneration(progress.appliedPosition())};
    }

    private Generation newGeneration(long startPosition) {
        return new Generation(++lastNumber, startPosition, state.startTable());
    }

    /**
     * Applies the next frame.
     *
     * @return true if a generation has become ready to be flushed
     */
    synchronized boolean apply(long index, @Nullable BatchRecord record, StateChanges changes) {
        Check.that(
                index == progress.appliedIndex() + 1,
                "frame %s applied after %s",
                index,
                progress.appliedIndex());
        Generation generation = active();
        boolean wasReady = isWorthFlushing(generation);
        long end = progress.appliedPosition();
        int messages = 0;
        if (record != null) {
            Check.that(record.follows(end), "record %s does not follow %s", record.position(), end);
            if (record.contains(EntryKind.HOLE)) {
                gaps.add(end, record.position(), changes);
            }
            end = record.endPosition();
            if (record.contains(EntryKind.MESSAGE)) {
                messages = indexMessages(generation, record);
            }
        }
        generation.addFrame(index, end, record == null ? 0 : record.length(), messages, progress);
        if (!raisedOffsets.isEmpty()) {
            state.apply(raisedOffsets, progress, index - 1, progress.appliedPosition());
            raisedOffsets.clear();
        }
        state.apply(changes, progress, index, end);
        boolean isFull = policy.isFull(generation.bytes());
        if (isFull) {
            startGeneration();
        }
        return isFull || (!wasReady && isWorthFlushing(generation));
    }

    /** Raises the reclaim position and first offsets. They are stored with the next frame. */
    synchronized void reclaim(long position, Map<Long, Long> firstOffsets) {
        long capped = Math.min(position, progress.appliedPosition());
        progress.reclaim(Math.max(capped, progress.reclaimPosition()));
        firstOffsets.forEach((queue, offset) ->
                raisedOffsets.put(
                        FirstOffsets.key(queue),
                        FirstOffsets.encode(queue(queue).raiseFirstOffset(offset))));
    }

    /** Returns the offset below which a queue's messages are unreadable. */
    long firstOffset(long queue) {
        return queues.getOrCreate(queue, queueFactory).firstOffset();
    }

    private boolean isWorthFlushing(Generation generation) {
        return policy.isWorthFlushing(generation.bytes(), generation.runs().size());
    }

    private int indexMessages(Generation generation, BatchRecord record) {
        BatchRecord.Entries entries = record.entries();
        KeyList keys = generation.keys();
        int keyCount = keys.count();
        int messages = 0;
        while (entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE) {
                long position = entries.position();
                queue(MessageEntry.queue(entries))
                        .add(
                                generation,
                                MessageEntry.offset(entries),
                                position,
                                MessageEntry.tagsHash(entries),
                                MessageEntry.messageLength(entries));
                keyCount = keys.addKeys(keyCount, entries);
                messages++;
            }
        }
        keys.publish(keyCount);
        return messages;
    }

    private LmdbQueueIndex queue(long number) {
        LmdbQueueIndex queue = lastQueue;
        if (queue == null || queue.queue() != number) {
            queue = queues.getOrCreate(number, queueFactory);
            lastQueue = queue;
        }
        return queue;
    }

    /**
     * Returns the generations that may not be in LMDB yet, oldest first. The caller must not modify
     * the array.
     */
    Generation[] generations() {
        return generations;
    }

    private Generation active() {
        Generation[] all = generations;
        return all[all.length - 1];
    }

    private void startGeneration() {
        Generation[] before = generations;
        Generation[] after = Arrays.copyOf(before, before.length + 1);
        after[before.length] = newGeneration(progress.appliedPosition());
        generations = after;
    }

    /**
     * Returns the oldest frozen (immutable) generation, or null if there is none.
     *
     * @param evenIfNotFull whether to freeze and return the active generation if it is the only one
     *     and is not empty
     */
    synchronized @Nullable Generation oldest(boolean evenIfNotFull) {
        if (generations.length == 1) {
            if (!evenIfNotFull || active().isEmpty()) {
                return null;
            }
            startGeneration();
        }
        return generations[0];
    }

    /**
     * Discards all in-memory state after a store reset. The log continues after the given frame
     * index and position.
     */
    synchronized void reset(long index, long position) {
        state.clear();
        gaps.reset();
        progress.publish(index, position);
        progress.trim(position);
        progress.reclaim(0);
        raisedOffsets.clear();
        queues.forEach(LmdbQueueIndex::reset);
        generations = new Generation[] {newGeneration(position)};
    }

    /** Removes the oldest generation from memory once it is in LMDB. */
    synchronized void removeOldest() {
        Generation oldest = generations[0];
        generations = Arrays.copyOfRange(generations, 1, generations.length);
        state.evict(oldest.state());
        oldest.runs().forEach(run -> queues.getOrCreate(run.queue(), queueFactory).evict(run));
    }
}
