package io.waystation.store.lmdb.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A journal file that contains frames of the log, with an in-memory index of their offsets and
 * positions. One thread adds frames. Any thread may read, but must validate the data, because the
 * file can be recycled during a read.
 */
final class LiveFile {
    private static final int INITIAL_CAPACITY = 1024;

    final JournalFile file;
    final FileHeader header;

    /** The file offset of each frame. {@code positions} holds the corresponding log positions. */
    private volatile int[] offsets = new int[INITIAL_CAPACITY];

    private volatile long[] positions = new long[INITIAL_CAPACITY];
    private volatile int count;

    /** True if the file has unsynced writes. Guarded by the journal's write lock. */
    boolean isDirty;

    LiveFile(JournalFile file, FileHeader header) {
        this.file = file;
        this.header = header;
    }

    /**
     * Turns a preallocated spare file into the journal's next file by writing its header and
     * renaming it. The header is made durable before the rename, and the rename before this method
     * returns.
     */
    static LiveFile begin(Path directory, JournalFiles files, JournalFile spare, FileHeader header)
            throws IOException {
        spare.write(new ByteBuffer[] {header.asHeader()}, 1, 0);
        spare.force();
        spare.rename(FileNames.live(header.sequence()));
        files.force(directory);
        return new LiveFile(spare, header);
    }

    /** Returns the offset at which the space for frames ends. */
    long framesEnd() {
        return FileHeader.framesEnd(header.size());
    }

    int count() {
        return count;
    }

    long lastIndex() {
        return header.firstIndex() + count - 1;
    }

    /**
     * Records a frame's offset and position. The frame stays invisible until {@link #setCount}
     * includes it.
     */
    void recordFrame(int ordinal, long offset, long position) {
        if (ordinal == offsets.length) {
            offsets = Arrays.copyOf(offsets, ordinal * 2);
            positions = Arrays.copyOf(positions, ordinal * 2);
        }
        offsets[ordinal] = (int) offset;
        positions[ordinal] = position;
    }

    /** Sets the number of frames that are visible to readers. */
    void setCount(int frames) {
        count = frames;
    }

    /** Returns the file offset of a frame, which must be in this file. */
    long offsetOf(long index) {
        return offsets[(int) (index - header.firstIndex())];
    }

    /** Returns the log position at which a frame starts. The frame must be in this file. */
    long positionOf(long index) {
        return positions[(int) (index - header.firstIndex())];
    }

    /**
     * Returns the index of the last frame that starts at or before a position. At least one such
     * frame must exist.
     */
    long indexAt(long position) {
        int low = 0;
        int high = count - 1;
        // Read the array after the count, so that it is large enough for that count.
        long[] starts = positions;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (starts[middle] <= position) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return header.firstIndex() + low;
    }
}
