package io.waystation.system.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A tmpfs of a few MiB for disk-full tests. It is mounted in a private mount namespace, so other
 * processes do not see it and it does not outlive this JVM. Requires user namespaces or root. Not
 * thread-safe.
 */
public final class SmallDisk implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int SMALLEST_CHUNK_BYTES = 4096;
    private static final String READY = "mounted";

    private final Path directory;
    private final Process holder;

    private SmallDisk(Path directory, Process holder) {
        this.directory = directory;
        this.holder = holder;
    }

    /**
     * Mounts a file system of the given size on a directory.
     *
     * @return the disk, or empty if this machine does not permit the mount
     */
    public static Optional<SmallDisk> over(Path directory, int mib) {
        try {
            Files.createDirectories(directory);
            Process holder =
                    new ProcessBuilder(
                                    "unshare",
                                    "--map-root-user",
                                    "--mount",
                                    "sh",
                                    "-c",
                                    "mount -t tmpfs -o size=%dm tmpfs '%s' && echo %s && exec cat"
                                            .formatted(mib, directory, READY))
                            .redirectErrorStream(true)
                            .start();
            // The holder process keeps the mount namespace alive. It reads its standard input until
            // EOF, so it exits when this JVM does, even if the JVM is killed.
            BufferedReader output = holder.inputReader();
            if (READY.equals(output.readLine())) {
                return Optional.of(new SmallDisk(directory, holder));
            }
            holder.destroyForcibly();
            return Optional.empty();
        } catch (IOException noSuchProgram) {
            return Optional.empty();
        }
    }

    /** Returns the {@code nsenter} prefix that runs a command in the disk's mount namespace. */
    public List<String> commandPrefix() {
        return List.of(
                "nsenter",
                "--preserve-credentials",
                "--user",
                "--mount",
                "--target",
                Long.toString(holder.pid()));
    }

    /**
     * Returns the path through which processes outside the namespace can access a file on the disk.
     */
    public Path file(String name) {
        return Path.of("/proc", Long.toString(holder.pid()), "root")
                .resolve(Path.of("/").relativize(directory.resolve(name)));
    }

    public long bytesFree() {
        try {
            return Files.getFileStore(file("")).getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends to a filler file until only {@code bytesLeft} bytes are free. */
    public void fill(String name, long bytesLeft) {
        try (SeekableByteChannel out =
                Files.newByteChannel(
                        file(name), Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
            int chunk = CHUNK_BYTES;
            while (chunk >= SMALLEST_CHUNK_BYTES) {
                chunk = (int) Math.min(chunk, bytesFree() - bytesLeft);
                if (chunk >= SMALLEST_CHUNK_BYTES && !write(out, chunk)) {
                    chunk /= 2;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean write(SeekableByteChannel out, int bytes) {
        try {
            ByteBuffer zeros = ByteBuffer.allocate(bytes);
            while (zeros.hasRemaining()) {
                out.write(zeros);
            }
            return true;
        } catch (IOException full) {
            return false;
        }
    }

    /** Deletes a file from the disk if it exists. */
    public void remove(String name) {
        try {
            Files.deleteIfExists(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        holder.destroyForcibly();
    }
}
