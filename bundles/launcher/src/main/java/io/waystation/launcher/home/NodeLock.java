package io.waystation.launcher.home;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * A file lock that allows only one node per data directory. The operating system releases it when
 * the process exits for any reason, so it cannot go stale. The lock file is never deleted.
 */
public final class NodeLock implements AutoCloseable {

    /**
     * The number of attempts to acquire the lock. Retries are needed because {@code waystation
     * status} briefly holds the lock, which could otherwise be mistaken for a running node.
     */
    private static final int ATTEMPTS = 10;

    private static final long PAUSE_NS = 20_000_000;

    private final FileChannel channel;

    private NodeLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Acquires the lock. Returns empty if a running node holds it. */
    public static Optional<NodeLock> tryAcquire(Home home) {
        for (int attempt = 1; ; attempt++) {
            Optional<NodeLock> lock = tryOnce(file(home));
            if (lock.isPresent() || attempt == ATTEMPTS) {
                return lock;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Returns whether a node is running in this home directory. */
    public static boolean isHeld(Home home) {
        if (!Files.exists(file(home))) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file(home), StandardOpenOption.READ)) {
            // Use a shared lock so that concurrent checks do not interfere with each other.
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true);
            return lock == null;
        } catch (OverlappingFileLockException e) {
            return true;
        } catch (IOException e) {
            throw new StartException("Cannot read " + file(home) + ": " + e, e);
        }
    }

    public static Path file(Home home) {
        return home.data().resolve("node.lock");
    }

    private static Optional<NodeLock> tryOnce(Path file) {
        FileChannel channel = null;
        boolean locked = false;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            locked = channel.tryLock() != null;
            return locked ? Optional.of(new NodeLock(channel)) : Optional.empty();
        } catch (OverlappingFileLockException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StartException("Cannot lock " + file + ": " + e, e);
        } finally {
            if (channel != null && !locked) {
                closeQuietly(channel);
            }
        }
    }

    private static void closeQuietly(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // Nothing was written to the channel, so a failed close loses no data.
            LoggerFactory.getLogger(NodeLock.class).debug("closing the lock file", e);
        }
    }

    @Override
    public void close() {
        closeQuietly(channel);
    }
}
