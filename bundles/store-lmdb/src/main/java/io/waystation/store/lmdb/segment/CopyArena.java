package io.waystation.store.lmdb.segment;

import java.nio.ByteBuffer;

/**
 * Heap memory for copies of chunks. Recycling it keeps the scan of a whole segment from allocating
 * as much as the segment holds. Not thread-safe.
 */
final class CopyArena {
    private ByteBuffer memory = ByteBuffer.allocate(0);
    private long copiedBytes;

    /** Returns a copy that is valid until {@link #recycle}. The source's position is unchanged. */
    ByteBuffer copyOf(ByteBuffer source) {
        int length = source.remaining();
        ByteBuffer copy =
                copiedBytes + length <= memory.capacity()
                        ? memory.slice((int) copiedBytes, length)
                        : ByteBuffer.allocate(length);
        copiedBytes += length;
        return copy.put(source.duplicate()).flip();
    }

    /** Lets later copies overwrite the earlier ones. */
    void recycle() {
        if (copiedBytes > memory.capacity()) {
            memory = ByteBuffer.allocate(Math.toIntExact(copiedBytes));
        }
        copiedBytes = 0;
    }
}
