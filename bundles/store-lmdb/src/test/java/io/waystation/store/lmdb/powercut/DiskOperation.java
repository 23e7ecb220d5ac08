package io.waystation.store.lmdb.powercut;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A recorded file system operation. A power failure simulation needs only the sequence of these
 * operations, and does not depend on how they were recorded. Each path is the file's path at the
 * time of the operation.
 */
public sealed interface DiskOperation {

    /** Returns the file or directory to which the operation applies. */
    Path path();

    /** The creation of an empty file under an unused name. */
    record Create(Path path) implements DiskOperation {}

    /** The creation of an empty directory under an unused name. */
    record CreateDirectory(Path path) implements DiskOperation {}

    /**
     * A write of the buffer's entire capacity, regardless of its position and limit. The buffer
     * must not be modified afterwards.
     */
    record Write(Path path, long at, ByteBuffer bytes) implements DiskOperation {

        int length() {
            return bytes.capacity();
        }
    }

    /**
     * A change of a file's size. Data beyond the new size is discarded, and an extension reads as
     * zeros.
     */
    record Truncate(Path path, long size) implements DiskOperation {}

    /**
     * An fsync of a file, which makes its size and all writes that completed before the fsync
     * started durable.
     *
     * @param startedAt the number of operations recorded when the fsync started
     */
    record Force(Path path, int startedAt) implements DiskOperation {}

    /** Makes the blocks of the immediately preceding write durable, as {@code O_DSYNC} does. */
    record ForceWrite(Write write) implements DiskOperation {

        @Override
        public Path path() {
            return write.path();
        }
    }

    /**
     * An fsync of a directory, which makes all creations, renames and deletions that completed
     * before the fsync started durable.
     *
     * @param startedAt the number of operations recorded when the fsync started
     */
    record ForceDirectory(Path path, int startedAt) implements DiskOperation {}

    /** A rename within one directory, which replaces any file with the new name. */
    record Rename(Path path, Path to) implements DiskOperation {}

    /** The deletion of a file or an empty directory. */
    record Delete(Path path) implements DiskOperation {}

    /** A progress event that the process reported. It has no effect on the disk. */
    record Note(Path path, String text) implements DiskOperation {}
}
