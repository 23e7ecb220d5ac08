package io.waystation.store.lmdb.index;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * The in-memory index entries for consecutive messages of one queue that are not yet in LMDB. Only
 * the applying thread adds entries. Any thread may read, and must ignore entries beyond the applied
 * position.
 */
public final class QueueRun implements Run {
    private static final int INITIAL_CAPACITY = 4;
    private static final VarHandle COUNT;

    static {
        try {
            COUNT = MethodHandles.lookup().findVarHandle(QueueRun.class, "count", int.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    private final long queue;
    private final long generation;
    private final long firstOffset;
    private final long previousNext;
    private long[] positions = new long[INITIAL_CAPACITY];
    private int[] tagsHashes = new int[INITIAL_CAPACITY];
    private int count;
    private volatile @Nullable QueueRun older;

    /**
     * Creates an empty run.
     *
     * @param generation the number of the generation to which the run belongs
     * @param older the queue's previous run, or null if it is not in memory
     */
    public QueueRun(
            long queue,
            long generation,
            long firstOffset,
            long previousNext,
            @Nullable QueueRun older) {
        this.queue = queue;
        this.generation = generation;
        this.firstOffset = firstOffset;
        this.previousNext = previousNext;
        this.older = older;
    }

    /** Appends a message. Only the applying thread may call this method. */
    public void add(long position, int tagsHash) {
        int at = count;
        if (at == positions.length) {
            positions = Arrays.copyOf(positions, at * 2);
            tagsHashes = Arrays.copyOf(tagsHashes, at * 2);
        }
        positions[at] = position;
        tagsHashes[at] = tagsHash;
        COUNT.setRelease(this, at + 1);
    }

    public long queue() {
        return queue;
    }

    public long generation() {
        return generation;
    }

    public @Nullable QueueRun older() {
        return older;
    }

    /** Unlinks the older runs once they are in LMDB. */
    public void unlinkOlder() {
        older = null;
    }

    @Override
    public long firstOffset() {
        return firstOffset;
    }

    @Override
    public long previousEndOffset() {
        return previousNext;
    }

    @Override
    public int count() {
        return (int) COUNT.getAcquire(this);
    }

    @Override
    public long position(int ordinal) {
        return positions[ordinal];
    }

    @Override
    public int tagsHash(int ordinal) {
        return tagsHashes[ordinal];
    }
}
