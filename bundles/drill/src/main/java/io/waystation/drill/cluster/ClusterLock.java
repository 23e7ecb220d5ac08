package io.waystation.drill.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Lets one at a time change a local cluster. The operating system frees it with the process. */
final class ClusterLock implements AutoCloseable {

    private final FileChannel channel;

    /**
     * @throws ClusterException when somebody else has it
     */
    ClusterLock(Path folder) {
        try {
            channel =
                    FileChannel.open(
                            folder.resolve("cluster.lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!isOurs(channel)) {
                channel.close();
                throw new ClusterException("Another command is using the cluster in " + folder);
            }
        } catch (IOException e) {
            throw new ClusterException("Cannot lock " + folder + ": " + e, e);
        }
    }

    private static boolean isOurs(FileChannel channel) throws IOException {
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
