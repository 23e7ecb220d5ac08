package io.waystation.internal.store;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/**
 * Receives the files of a group's backup, on the thread that runs the backup. Together they form a
 * backup directory; the manifest is the last file.
 */
@ConsumerType
public interface BackupSink {
    /**
     * Describes a backup whose files have all been added.
     *
     * @param position the log position at which the backup ends, exclusive
     */
    record Result(BackupOrigin origin, long position) {}

    /**
     * Stores a copy of a file. Any exception cancels the backup.
     *
     * @param name the path within the backup's directory
     * @param file the source, which must not be modified, and is deleted when the backup ends
     * @param progress receives the length of each part that was copied; it may pause or throw
     * @return the hexadecimal SHA-256 hash of the content
     */
    String add(String name, Path file, IntConsumer progress) throws IOException;

    /** Receives the part of the log that the backup can replay, after the last file. */
    void describe(BackupLog log);
}
