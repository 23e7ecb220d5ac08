package io.waystation.drill.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory of a {@link ServedCluster}. Its process holds a lock on a marker file in it, so a
 * marker that is not locked shows a cluster whose process was killed. Not thread-safe.
 */
final class ServedDirectory {
    private static final String MARKER = "served.lock";

    private final Path path;
    private final FileChannel lock;

    private ServedDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Claims a directory, and removes this user's abandoned clusters in it and beside it.
     *
     * @throws IllegalArgumentException if the directory has other files
     */
    static ServedDirectory claim(Path path) {
        try {
            UserPrincipal user = Files.getOwner(Path.of("/proc/self"));
            removeIfAbandoned(path, user);
            String[] files = Files.createDirectories(path).toFile().list();
            if (files != null && files.length > 0) {
                throw new IllegalArgumentException(path + " is not empty");
            }
            FileChannel lock =
                    FileChannel.open(
                            path.resolve(MARKER),
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.WRITE);
            var _ = lock.lock();
            // Others ignore an empty marker, which may not be locked yet.
            lock.write(ByteBuffer.wrap(new byte[] {'\n'}));
            String[] siblings = path.resolveSibling(".").toFile().list();
            for (String name : siblings == null ? new String[0] : siblings) {
                if (!path.endsWith(name)) {
                    removeIfAbandoned(path.resolveSibling(name), user);
                }
            }
            return new ServedDirectory(path, lock);
        } catch (IOException e) {
            throw new ClusterException("Cannot prepare " + path + ": " + e, e);
        }
    }

    private static void removeIfAbandoned(Path directory, UserPrincipal user) {
        Path marker = directory.resolve(MARKER);
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || !Files.isRegularFile(marker, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (FileChannel file = FileChannel.open(marker, StandardOpenOption.WRITE)) {
            if (Files.getOwner(directory).equals(user)
                    && file.size() > 0
                    && file.tryLock() != null) {
                if (LocalCluster.exists(directory)) {
                    kill(ClusterFile.read(directory).nodes());
                }
                delete(directory);
            }
        } catch (IOException | UncheckedIOException | ClusterException e) {
            // Another user owns it, or another start is removing it. Neither concerns this cluster.
        }
    }

    private static void kill(List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            StartedNode process = node.process();
            if (process != null) {
                process.kill();
            }
        }
        new Awaiter(_ -> {})
                .await(
                        Duration.ofSeconds(10),
                        () -> nodes.stream().anyMatch(ClusterNode::isRunning) ? "nodes run" : "");
    }

    /** Deletes the directory, whose nodes must have ended. */
    void delete() {
        try (lock) {
            delete(path);
        } catch (IOException e) {
            throw new ClusterException("Cannot delete " + path + ": " + e, e);
        }
    }

    /** The marker is deleted last, so that a later start completes an interrupted deletion. */
    private static void delete(Path directory) throws IOException {
        Path marker = directory.resolve(MARKER);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(marker) && !file.equals(directory)) {
                    Files.delete(file);
                }
            }
        }
        Files.delete(marker);
        Files.delete(directory);
    }
}
