package io.waystation.store.lmdb.tail;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * A size-limited pool of off-heap memory blocks for the in-memory cache of the log's tail. Blocks
 * of the standard size are reused; a larger block, allocated for an oversized frame, is freed after
 * use. Thread-safe.
 */
final class BlockPool {
    private final long bytesMax;
    private final int blockBytes;
    private final ArrayDeque<Memory> free = new ArrayDeque<>();
    private long bytesInUse;
    private boolean isClosed;

    BlockPool(long bytesMax, int blockBytes) {
        this.bytesMax = bytesMax;
        this.blockBytes = blockBytes;
    }

    /**
     * Returns a block of at least the given size, or null if that would exceed the limit or the
     * pool is closed.
     */
    synchronized @Nullable Memory acquire(int bytes) {
        int size = Math.max(bytes, blockBytes);
        if (bytesInUse + size > bytesMax || isClosed) {
            return null;
        }
        if (size > blockBytes) {
            // Idle blocks count towards the limit, so free them to make room.
            while (!free.isEmpty() && idleBytes() + bytesInUse + size > bytesMax) {
                free.pop().free();
            }
        }
        bytesInUse += size;
        Memory reused = size == blockBytes ? free.poll() : null;
        return reused == null ? new Memory(size) : reused;
    }

    synchronized void release(Memory memory) {
        bytesInUse -= memory.bytes.capacity();
        if (memory.bytes.capacity() == blockBytes && !isClosed) {
            free.push(memory);
        } else {
            memory.free();
        }
    }

    synchronized long bytesInUse() {
        return bytesInUse;
    }

    /** Frees the idle blocks. Blocks in use are freed when they are released. */
    synchronized void close() {
        isClosed = true;
        while (!free.isEmpty()) {
            free.pop().free();
        }
    }

    private long idleBytes() {
        return (long) free.size() * blockBytes;
    }

    /**
     * A block of off-heap memory. Access after it is freed throws an exception instead of crashing
     * the JVM.
     */
    static final class Memory {
        private final Arena arena = Arena.ofShared();
        final ByteBuffer bytes;

        Memory(int size) {
            this.bytes = arena.allocate(size, Long.BYTES).asByteBuffer();
        }

        private void free() {
            arena.close();
        }
    }
}
