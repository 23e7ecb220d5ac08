package io.waystation.store.lmdb;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file lock that keeps a store's directory from being opened twice. The operating system releases
 * it when the process exits.
 */
final class DirectoryLock implements AutoCloseable {
    private static final String NAME = "lock";

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Creates the directory if necessary and locks it.
     *
     * @throws WaystationException ({@code ERROR}) if the directory is already locked
     */
    static DirectoryLock acquire(Path directory) {
        try {
            Directories.create(directory);
            FileChannel channel =
                    FileChannel.open(
                            directory.resolve(NAME),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!tryLock(channel)) {
                channel.close();
                throw new WaystationException(
                        Category.ERROR,
                        "The store in "
                                + directory
                                + " is open already, here or in another process");
            }
            return new DirectoryLock(channel);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.FATAL, "Cannot lock the store in " + directory, failed);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException harmless) {
            // The operating system releases the lock at the latest when the process exits.
            return;
        }
    }
}
