package io.waystation.store.lmdb.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system operations that the journal uses: {@link ChannelFiles} in production, and
 * recording or failing implementations in tests. A change survives a power failure only where a
 * method guarantees it. Thread-safe; every method may block.
 */
public interface JournalFiles {

    /** Durably creates a directory and its missing parents. */
    void createDirectory(Path directory) throws IOException;

    /** Returns the names of the regular files in a directory, in no particular order. */
    List<String> list(Path directory) throws IOException;

    /** Opens an existing file. */
    JournalFile open(Path file) throws IOException;

    /**
     * Creates an empty file, replacing any existing one. Its name is durable after {@link #force}.
     */
    JournalFile create(Path file) throws IOException;

    /**
     * Deletes a file. The deletion is durable after {@link #force}, and open handles remain usable.
     */
    void delete(Path file) throws IOException;

    /** Fsyncs a directory, which makes all its creations, renames and deletions durable. */
    void force(Path directory) throws IOException;

    /** Returns the disk space available for new files in a directory, in bytes. */
    long usableBytes(Path directory) throws IOException;
}
