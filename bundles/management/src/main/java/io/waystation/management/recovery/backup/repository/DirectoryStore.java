package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores objects as files that only the node's user can read. */
record DirectoryStore(Path root) implements ObjectStore {
    private static final FileAttribute<?> FILE = permissions("rw-------");
    private static final FileAttribute<?> DIRECTORY = permissions("rwx------");

    private static FileAttribute<?> permissions(String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }

    /** Durably writes a file that only the node's user can read, and creates its directory. */
    static void write(Path file, DurableFiles.Content content) throws IOException {
        createDirectory(parent(file));
        DurableFiles.replace(file, content, FILE);
    }

    private static void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectory(parent(directory));
            Files.createDirectories(directory, DIRECTORY);
            DurableFiles.fsync(parent(directory));
        }
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }

    @Override
    public void put(String key, byte[] content) {
        try {
            write(root.resolve(key), file -> Channels.newOutputStream(file).write(content));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public Optional<byte[]> get(String key, int bytesMax) {
        try (InputStream in = Files.newInputStream(root.resolve(key))) {
            return Optional.of(in.readNBytes(bytesMax));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public List<String> list(String path) {
        List<String> keys = new ArrayList<>();
        try {
            collect(root.resolve(path), keys);
            return keys;
        } catch (IOException | UncheckedIOException e) {
            throw failed(e);
        }
    }

    /** Unlike {@link Files#walk}, it does not fail if a reader removes its hold meanwhile. */
    private void collect(Path path, List<String> keys) throws IOException {
        try {
            if (Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .isDirectory()) {
                try (Stream<Path> entries = Files.list(path)) {
                    for (Path entry : entries.toList()) {
                        collect(entry, keys);
                    }
                }
            } else if (!Files.isDirectory(path)) {
                keys.add(root.relativize(path).toString());
            }
        } catch (NoSuchFileException e) {
            // An object that does not exist is not listed.
        }
    }

    @Override
    public List<String> roots() {
        try (Stream<Path> entries = Files.list(root)) {
            // Skip directories such as lost+found, and those of clusters that run as another user.
            return entries.filter(entry -> Files.isDirectory(entry) && Files.isReadable(entry))
                    .map(entry -> root.relativize(entry).toString())
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw failed(e);
        }
    }

    @Override
    public void delete(String key) {
        Path file = root.resolve(key);
        try {
            DurableFiles.delete(file);
        } catch (IOException e) {
            throw failed(e);
        }
        if (!parent(file).equals(root)) {
            // This removes the directory only if it is empty.
            boolean _ = parent(file).toFile().delete();
        }
    }

    private ManagementException failed(Exception cause) {
        return Reason.FAILED
                .because(
                        "TARGET_DIRECTORY_UNUSABLE",
                        "The directory {0} cannot be used ({1}); check that it is mounted, has free"
                                + " space and belongs to the node's user",
                        root,
                        cause)
                .at("location")
                .causedBy(cause);
    }

    @Override
    public void close() {}
}
