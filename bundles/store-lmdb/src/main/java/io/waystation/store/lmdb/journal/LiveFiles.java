package io.waystation.store.lmdb.journal;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogBounds;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/**
 * The ordered list of the journal files that contain log frames. The list is never empty. It is
 * copy-on-write: one thread at a time may change it, and any thread may read it.
 */
final class LiveFiles {
    private volatile LiveFile[] files;

    private volatile LogBounds bounds;
    private volatile long bytesInUse;
    private volatile long forcedIndex;

    LiveFiles(List<LiveFile> files, LogEnd tail) {
        this.files = files.toArray(LiveFile[]::new);
        this.bounds = bounds(first(), tail);
        this.bytesInUse = bytesUpTo(tail);
        this.forcedIndex = tail.index;
    }

    /** Returns the range of frames that is visible to readers. */
    LogBounds bounds() {
        return bounds;
    }

    /** Returns the total size of the files, counting only the written part of the last one. */
    long bytesInUse() {
        return bytesInUse;
    }

    /** Returns the last index that survives a power failure. */
    long forcedIndex() {
        return forcedIndex;
    }

    /** Records that all frames up to an index have been fsynced. */
    void markForced(long index) {
        forcedIndex = index;
    }

    /** Makes the current files visible to readers, up to the given end of the log. */
    void publish(LogEnd tail) {
        bounds = bounds(first(), tail);
        bytesInUse = bytesUpTo(tail);
    }

    private long bytesUpTo(LogEnd tail) {
        return bytes() - last().header.size() + tail.offset;
    }

    private static LogBounds bounds(LiveFile first, LogEnd tail) {
        return new LogBounds(
                first.header.firstIndex(),
                tail.index,
                new Term(tail.term),
                first.header.firstPosition(),
                tail.position);
    }

    LiveFile[] all() {
        return files;
    }

    LiveFile first() {
        return files[0];
    }

    LiveFile last() {
        LiveFile[] current = files;
        return current[current.length - 1];
    }

    void add(LiveFile file) {
        LiveFile[] current = files;
        LiveFile[] more = Arrays.copyOf(current, current.length + 1);
        more[current.length] = file;
        files = more;
    }

    /**
     * Removes the first file. The bounds are updated first, so that they never include a removed
     * file.
     */
    void removeFirst(LogEnd tail) {
        bounds = bounds(files[1], tail);
        files = Arrays.copyOfRange(files, 1, files.length);
        publish(tail);
    }

    void removeLast() {
        files = Arrays.copyOf(files, files.length - 1);
    }

    /** Replaces all files with the given one. */
    void reset(LiveFile file) {
        files = new LiveFile[] {file};
    }

    /** Returns the total allocated size of the files. */
    long bytes() {
        long bytes = 0;
        for (LiveFile file : files) {
            bytes += file.header.size();
        }
        return bytes;
    }

    /** Returns the file that contains a frame, or null if there is none. */
    @Nullable LiveFile fileOf(long index) {
        LiveFile[] current = files;
        for (int i = current.length - 1; i >= 0; i--) {
            if (current[i].header.firstIndex() <= index) {
                return index <= current[i].lastIndex() ? current[i] : null;
            }
        }
        return null;
    }

    /**
     * Returns the index of the last frame that starts at or before a position, or -1 if there is
     * none.
     */
    long indexAt(long position) {
        LiveFile[] current = files;
        for (int i = current.length - 1; i >= 0; i--) {
            if (current[i].header.firstPosition() <= position && current[i].count() > 0) {
                return current[i].indexAt(position);
            }
        }
        return -1;
    }
}
