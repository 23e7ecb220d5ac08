package io.waystation.store.lmdb.tail;

import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * An in-memory cache of the frames that are not yet in LMDB. Frames that do not fit are read from
 * the journal instead. The log's writer thread adds and truncates frames, the flusher thread frees
 * them, and any thread may read.
 */
public final class Tail {
    private final BlockPool pool;
    private final List<TailBlock> touched = new ArrayList<>();
    private @Nullable TailBlock current;

    /** The published blocks in index order. The array is copy-on-write. */
    private volatile TailBlock[] blocks = new TailBlock[0];

    /**
     * Creates an empty tail.
     *
     * @param bytesMax the total memory limit
     * @param blockBytes the size of a block; a larger frame gets a block of its own
     */
    public Tail(long bytesMax, int blockBytes) {
        this.pool = new BlockPool(bytesMax, blockBytes);
    }

    /**
     * Copies a frame into the tail if memory is available. The frame is invisible until {@link
     * #publish}.
     */
    public void put(LogFrame frame, long position) {
        int length = frame.payload().remaining();
        TailBlock block = current;
        if (block == null || block.nextIndex() != frame.index() || !block.hasRoomFor(length)) {
            block = newBlock(frame.index(), length);
            current = block;
            if (block == null) {
                return;
            }
        }
        if (touched.isEmpty() || touched.getLast() != block) {
            touched.add(block);
        }
        block.put(frame, position);
    }

    private @Nullable TailBlock newBlock(long firstIndex, int bytes) {
        BlockPool.Memory memory = pool.acquire(bytes);
        return memory == null ? null : new TailBlock(pool, memory, firstIndex);
    }

    /** Makes all frames added so far visible to readers. */
    public void publish() {
        for (TailBlock block : touched) {
            boolean isNew = block.isEmpty();
            block.publish();
            if (isNew) {
                add(block);
            }
        }
        touched.clear();
    }

    /** Discards the frames added since the last {@link #publish}. */
    public void abandon() {
        for (TailBlock block : touched) {
            block.abandon();
            if (block.isEmpty()) {
                block.close();
            }
        }
        touched.clear();
        current = null;
    }

    /** Removes the frame with the given index and all later frames. */
    public synchronized void truncateFrom(long index) {
        TailBlock[] before = blocks;
        List<TailBlock> kept = new ArrayList<>(before.length);
        List<TailBlock> dropped = new ArrayList<>();
        for (TailBlock block : before) {
            if (block.firstIndex() < index) {
                if (block.endIndex() > index) {
                    block.truncateFrom(index);
                }
                kept.add(block);
            } else {
                dropped.add(block);
            }
        }
        replace(kept, dropped);
        current = null;
    }

    /** Releases the blocks whose frames are all at or before an index. */
    public synchronized void freeThrough(long index) {
        TailBlock[] before = blocks;
        List<TailBlock> kept = new ArrayList<>(before.length);
        List<TailBlock> dropped = new ArrayList<>();
        for (int i = 0; i < before.length; i++) {
            // Keep the last block, because the writer may still append to it.
            boolean isStored = i < before.length - 1 && before[i].endIndex() <= index + 1;
            (isStored ? dropped : kept).add(before[i]);
        }
        replace(kept, dropped);
    }

    private synchronized void add(TailBlock block) {
        TailBlock[] before = blocks;
        TailBlock[] after = new TailBlock[before.length + 1];
        System.arraycopy(before, 0, after, 0, before.length);
        after[before.length] = block;
        blocks = after;
    }

    private void replace(List<TailBlock> kept, List<TailBlock> dropped) {
        if (!dropped.isEmpty()) {
            blocks = kept.toArray(new TailBlock[0]);
            dropped.forEach(TailBlock::close);
        }
    }

    /**
     * Pins and returns the block that contains an index, or returns null if there is none. The
     * caller must close the block.
     */
    public @Nullable TailBlock pinIndex(long index) {
        TailBlock[] all = blocks;
        int floor = floorByIndex(all, index);
        if (floor < 0 || index >= all[floor].endIndex() || !all[floor].tryPin()) {
            return null;
        }
        return all[floor];
    }

    /**
     * Pins and returns the block that holds the record containing a log position, or returns null
     * if there is none. The caller must close the block.
     */
    public @Nullable TailBlock pinPosition(long position) {
        TailBlock[] all = blocks;
        int low = 0;
        int high = all.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (all[middle].firstPosition() <= position) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        if (high < 0 || all[high].find(position) < 0 || !all[high].tryPin()) {
            return null;
        }
        return all[high];
    }

    /** Returns the index of the frame whose record contains a position, or -1 if there is none. */
    public long indexOf(long position) {
        try (TailBlock block = pinPosition(position)) {
            int ordinal = block == null ? -1 : block.find(position);
            return ordinal < 0 || block == null ? -1 : block.index(ordinal);
        }
    }

    /**
     * Returns the start position of the last block whose first record was stored before a time, or
     * -1 if there is none. A search by time scans from there.
     */
    public long positionBefore(long timeMs) {
        TailBlock[] all = blocks;
        for (int i = all.length - 1; i >= 0; i--) {
            if (all[i].tryPin()) {
                try (TailBlock block = all[i]) {
                    if (block.firstTimeMs() < timeMs) {
                        return block.firstPosition();
                    }
                }
            }
        }
        return -1;
    }

    public long bytesInUse() {
        return pool.bytesInUse();
    }

    /** Releases all blocks. A pinned block is freed when its last reader closes it. */
    public synchronized void close() {
        pool.close();
        for (TailBlock block : blocks) {
            block.close();
        }
        blocks = new TailBlock[0];
    }

    private static int floorByIndex(TailBlock[] all, long index) {
        int low = 0;
        int high = all.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (all[middle].firstIndex() <= index) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }
}
