package io.waystation.store.lmdb.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * An open journal file. Only one thread at a time may write, preallocate or rename; any thread may
 * read or fsync at any time. Interrupting the calling thread does not affect any operation.
 */
public interface JournalFile extends AutoCloseable {

    /** Returns the file's current path. */
    Path path();

    long size() throws IOException;

    /**
     * Writes the remaining bytes of the first {@code count} buffers consecutively at a file offset,
     * with as few system calls as possible.
     */
    void write(ByteBuffer[] sources, int count, long at) throws IOException;

    /**
     * Reads from a file offset until the buffer is full or the file ends.
     *
     * @return the number of bytes read; 0 at or beyond the end of the file
     */
    int read(ByteBuffer target, long at) throws IOException;

    /** Extends the file with zeros to the given size, and fsyncs its content and size. */
    void preallocate(long size) throws IOException;

    /**
     * Fsyncs all earlier writes. After an error the content of the device is unknown, even if a
     * retry succeeds.
     */
    void force() throws IOException;

    /**
     * Renames the file within its directory, replacing any file of that name. The rename is durable
     * once the directory is fsynced.
     */
    void rename(String name) throws IOException;

    @Override
    void close() throws IOException;
}
