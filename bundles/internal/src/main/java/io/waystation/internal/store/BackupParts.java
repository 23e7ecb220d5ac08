package io.waystation.internal.store;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.file.Path;

/**
 * One group's backup, of which only one part at a time has to be on the local disk. One thread uses
 * it at a time.
 */
@ConsumerType
@FunctionalInterface
public interface BackupParts {
    /**
     * Provides a part of the backup until the next call. It may block, and may throw to cancel the
     * reader.
     *
     * @param part a file or directory, relative to the backup's directory; it need not exist
     * @return the backup's local directory, which is the same for all parts
     */
    Path fetch(String part);
}
