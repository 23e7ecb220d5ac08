package io.waystation.drill.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file lock that allows only one command at a time to change a local cluster. The operating
 * system releases it when the process exits.
 */
final class ClusterLock implements AutoCloseable {

    private final FileChannel channel;

    /**
     * Acquires the lock.
     *
     * @throws ClusterException if the lock is already held
     */
    ClusterLock(Path directory) {
        try {
            channel =
                    FileChannel.open(
                            directory.resolve("cluster.lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!tryLock(channel)) {
                channel.close();
                throw new ClusterException("Another command is using the cluster in " + directory);
            }
        } catch (IOException e) {
            throw new ClusterException("Cannot lock " + directory + ": " + e, e);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException takenByThisProcess) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new ClusterException("Failed to release the lock: " + e, e);
        }
    }
}
