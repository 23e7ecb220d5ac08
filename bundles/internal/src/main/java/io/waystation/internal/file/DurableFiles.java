package io.waystation.internal.file;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;

/**
 * Replaces, renames and deletes files atomically and durably. A crash or power failure at any step
 * leaves either the old or the new state. Every method blocks until its change has been fsynced.
 * Calls for different paths may run concurrently; callers must serialize changes to the same path.
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Produces the content of a file. */
    @FunctionalInterface
    public interface Content {
        /** Writes all bytes and leaves the channel open. An exception cancels the replacement. */
        void write(FileChannel file) throws IOException;
    }

    /** Creates or replaces a file with UTF-8 text. */
    public static void replace(Path path, String text, FileAttribute<?>... attributes)
            throws IOException {
        replace(path, text.getBytes(StandardCharsets.UTF_8), attributes);
    }

    /** Creates or replaces a file with the given bytes. */
    public static void replace(Path path, byte[] bytes, FileAttribute<?>... attributes)
            throws IOException {
        replace(path, file -> Channels.newOutputStream(file).write(bytes), attributes);
    }

    /**
     * Creates or replaces a file. It writes the content to a {@link #temporary} file, fsyncs and
     * renames that file, and then fsyncs the directory.
     *
     * @param attributes the attributes of the new file, such as permissions; they are set before
     *     any content is written
     * @throws IOException if any step fails; the file then has either its complete old content or
     *     its complete new content
     */
    public static void replace(Path path, Content content, FileAttribute<?>... attributes)
            throws IOException {
        Path temporary = temporary(path);
        // Delete any temporary file that a crash left behind, because it may have different
        // permissions.
        Files.deleteIfExists(temporary);
        try {
            try (FileChannel file =
                    FileChannel.open(
                            temporary,
                            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                            attributes)) {
                content.write(file);
                file.force(true);
            }
            move(temporary, path);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    /**
     * Returns the path of the temporary file to which {@code replace} writes the new content before
     * the rename.
     */
    public static Path temporary(Path path) {
        return path.resolveSibling(path.getFileName() + ".new");
    }

    /**
     * Atomically renames a file or directory within one file system, replacing a file or an empty
     * directory at the target. The content must already be durable.
     */
    public static void move(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        fsync(parent(target));
        if (!parent(source).equals(parent(target))) {
            fsync(parent(source));
        }
    }

    /**
     * Moves a file within its directory, but never replaces the target. The content must already be
     * durable. A crash may leave both names.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the target exists. On a file system
     *     without hard links, this check is not atomic
     */
    public static void moveIfAbsent(Path source, Path target) throws IOException {
        try {
            Files.createLink(target, source);
        } catch (IOException existsOrUnsupported) {
            Files.move(source, target);
        }
        fsync(parent(target));
        delete(source);
    }

    /** Deletes a file if it exists. */
    public static void delete(Path path) throws IOException {
        if (Files.deleteIfExists(path)) {
            fsync(parent(path));
        }
    }

    /** Makes the content of a file, or the entries of a directory, durable. */
    public static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }
}
