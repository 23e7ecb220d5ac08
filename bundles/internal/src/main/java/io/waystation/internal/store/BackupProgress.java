package io.waystation.internal.store;

import org.osgi.annotation.versioning.ConsumerType;

/** Receives a backup's progress, on the thread that runs it. */
@FunctionalInterface
@ConsumerType
public interface BackupProgress {

    /**
     * Reports progress.
     *
     * @param bytes the bytes copied so far
     * @param bytesTotal the total to copy; 0 while the data is being verified
     */
    void copied(long bytes, long bytesTotal);
}
