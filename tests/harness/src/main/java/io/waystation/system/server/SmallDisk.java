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
 * A file system of a few MiB over a folder, in a mount namespace of its own, so that nothing else
 * of the machine sees it and nothing of it outlives this JVM. Needs user namespaces, or root. Not
 * thread-safe.
 */
public final class SmallDisk implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int SMALLEST_CHUNK_BYTES = 4096;
    private static final String READY = "mounted";

    private final Path folder;
    private final Process holder;

    private SmallDisk(Path folder, Process holder) {
        this.folder = folder;
        this.holder = holder;
    }

    /**
     * Mounts a disk over a folder.
     *
     * @return none when this machine does not let us
     */
    public static Optional<SmallDisk> over(Path folder, int mib) {
        try {
            Files.createDirectories(folder);
            Process holder =
                    new ProcessBuilder(
                                    "unshare",
                                    "--map-root-user",
                                    "--mount",
                                    "sh",
                                    "-c",
                                    "mount -t tmpfs -o size=%dm tmpfs '%s' && echo %s && exec cat"
                                            .formatted(mib, folder, READY))
                            .redirectErrorStream(true)
                            .start();
            // The shell waits for the end of its input: it ends when this JVM does, however.
            BufferedReader output = holder.inputReader();
            if (READY.equals(output.readLine())) {
                return Optional.of(new SmallDisk(folder, holder));
            }
            holder.destroyForcibly();
            return Optional.empty();
        } catch (IOException noSuchProgram) {
            return Optional.empty();
        }
    }

    /** What a command line begins with so that the command sees the disk. */
    public List<String> commandPrefix() {
        return List.of(
                "nsenter",
                "--preserve-credentials",
                "--user",
                "--mount",
                "--target",
                Long.toString(holder.pid()));
    }

    /** A file of the disk, as processes outside see it. */
    public Path file(String name) {
        return Path.of("/proc", Long.toString(holder.pid()), "root")
                .resolve(Path.of("/").relativize(folder.resolve(name)));
    }

    public long bytesFree() {
        try {
            return Files.getFileStore(file("")).getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a file of another program that leaves only so much free. */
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

    /** Removes a file again if it is there. */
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
