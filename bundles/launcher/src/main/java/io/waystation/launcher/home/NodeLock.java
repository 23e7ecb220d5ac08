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
 * Lets one node run on a data folder. The operating system frees the lock with the process, however
 * it ends, so nothing stale can remain; the file itself stays.
 */
public final class NodeLock implements AutoCloseable {

    /**
     * {@code status} holds the lock for a moment when no node runs: that is not "already running".
     */
    private static final int ATTEMPTS = 10;

    private static final long PAUSE_NS = 20_000_000;

    private final FileChannel channel;

    private NodeLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Takes the lock; empty when a running node has it. */
    public static Optional<NodeLock> take(Home home) {
        for (int attempt = 1; ; attempt++) {
            Optional<NodeLock> lock = tryOnce(file(home));
            if (lock.isPresent() || attempt == ATTEMPTS) {
                return lock;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Whether a node runs on this home. */
    public static boolean isTaken(Home home) {
        if (!Files.exists(file(home))) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file(home), StandardOpenOption.READ)) {
            // Shared: does not disturb others who only look.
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
            // Nothing was written through it and the lock is not ours: there is nothing to lose.
            LoggerFactory.getLogger(NodeLock.class).debug("closing the lock file", e);
        }
    }

    @Override
    public void close() {
        closeQuietly(channel);
    }
}
