package io.waystation.store.lmdb.tail;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.tail.BlockPool.Memory;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Consecutive frames in one block of memory. One thread adds frames, and any thread that has pinned
 * the block may read. The memory returns to the pool once the tail has dropped the block and no
 * reader has it pinned.
 */
public final class TailBlock implements AutoCloseable {
    static final int FRAMES_MAX = 4096;
    private static final int INITIAL_CAPACITY = 64;

    private final BlockPool pool;
    private final Memory memory;
    private final AtomicInteger references = new AtomicInteger(1);
    private final long firstIndex;

    /**
     * The offset of each frame in the block's memory. One extra element holds the offset at which
     * the next frame will be written.
     */
    private int[] offsets = new int[INITIAL_CAPACITY + 1];

    private long[] positions = new long[INITIAL_CAPACITY];
    private long[] terms = new long[INITIAL_CAPACITY];
    private byte[] kinds = new byte[INITIAL_CAPACITY];

    /** The number of frames added, including unpublished ones. Only the writer thread uses it. */
    private int written;

    /**
     * The number of frames visible to readers. Writing it publishes the earlier writes to the
     * arrays.
     */
    private volatile int count;

    /**
     * Whether this block rejects further writes. It is set after a truncation, because readers may
     * still be using the memory of the truncated frames.
     */
    private boolean isSealed;

    TailBlock(BlockPool pool, Memory memory, long firstIndex) {
        this.pool = pool;
        this.memory = memory;
        this.firstIndex = firstIndex;
    }

    long firstIndex() {
        return firstIndex;
    }

    /** Returns the index after the last published frame. */
    public long endIndex() {
        return firstIndex + count;
    }

    long nextIndex() {
        return firstIndex + written;
    }

    boolean hasRoomFor(int bytes) {
        return !isSealed
                && written < FRAMES_MAX
                && offsets[written] + bytes <= memory.bytes.capacity();
    }

    /** Copies a frame into this block without publishing it. */
    void put(LogFrame frame, long position) {
        if (written == positions.length) {
            grow();
        }
        ByteBuffer payload = frame.payload();
        int at = offsets[written];
        int length = payload.remaining();
        memory.bytes.put(at, payload, payload.position(), length);
        positions[written] = position;
        terms[written] = frame.term().value();
        kinds[written] = frame.kind().tag();
        offsets[written + 1] = at + length;
        written++;
    }

    private void grow() {
        int size = Math.min(written * 4, FRAMES_MAX);
        offsets = Arrays.copyOf(offsets, size + 1);
        positions = Arrays.copyOf(positions, size);
        terms = Arrays.copyOf(terms, size);
        kinds = Arrays.copyOf(kinds, size);
    }

    /** Makes all added frames visible to readers. */
    void publish() {
        count = written;
    }

    /** Discards the unpublished frames. */
    void abandon() {
        written = count;
    }

    /**
     * Removes the frame with the given index and all later frames. Their memory is not overwritten.
     */
    void truncateFrom(long index) {
        count = Math.toIntExact(Math.max(0, Math.min(index - firstIndex, count)));
        written = count;
        isSealed = true;
    }

    /** Returns the ordinal of the record that contains a position, or -1 if there is none. */
    public int find(long position) {
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (positions[middle] <= position) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        // Only the last frame that starts at or before the position can contain it. Frames without
        // a record have zero length in the log, and come before the record that starts at the same
        // position.
        return high >= 0 && position < positions[high] + logLength(high) ? high : -1;
    }

    long firstPosition() {
        return positions[0];
    }

    /** Returns the store time of the first record, or {@link Long#MAX_VALUE} if there is none. */
    long firstTimeMs() {
        for (int i = 0; i < count; i++) {
            if (kinds[i] == FrameKind.RECORD.tag()) {
                return BatchRecord.of(payload(i)).storeTimeMs();
            }
        }
        return Long.MAX_VALUE;
    }

    boolean isEmpty() {
        return count == 0;
    }

    private long logLength(int ordinal) {
        return kinds[ordinal] == FrameKind.RECORD.tag() ? length(ordinal) : 0;
    }

    /** Returns the ordinal of a frame, which must be in this block. */
    public int ordinal(long index) {
        return (int) (index - firstIndex);
    }

    public long index(int ordinal) {
        return firstIndex + ordinal;
    }

    public long position(int ordinal) {
        return positions[ordinal];
    }

    public long term(int ordinal) {
        return terms[ordinal];
    }

    public FrameKind kind(int ordinal) {
        return FrameKind.of(kinds[ordinal]);
    }

    public int length(int ordinal) {
        return offsets[ordinal + 1] - offsets[ordinal];
    }

    /** Returns a frame's payload, which is valid while the block is pinned. */
    public ByteBuffer payload(int ordinal) {
        return memory.bytes.slice(offsets[ordinal], length(ordinal));
    }

    /**
     * Pins this block so that its memory is not reused. Returns false if it has already been
     * released.
     */
    boolean tryPin() {
        int current = references.get();
        while (current > 0) {
            if (references.compareAndSet(current, current + 1)) {
                return true;
            }
            current = references.get();
        }
        return false;
    }

    /** Releases one reference, and returns the memory to the pool after the last. */
    @Override
    public void close() {
        if (references.decrementAndGet() == 0) {
            pool.release(memory);
        }
    }
}
