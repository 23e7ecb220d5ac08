package io.waystation.gateway.port;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A paused client's bytes, which wait in a file without a name. The file is a ring, and exists only
 * while it has bytes. Confined to the connection's thread.
 */
public final class Spool {
    private static final long BYTES_MAX = 64 << 20;

    /** Reading stops only after the read that has filled the spool. */
    private static final long RING_BYTES = BYTES_MAX + (4 << 20);

    private final Space space;
    private @Nullable FileChannel file;
    private long start;
    private long end;

    /**
     * The disk space that a node's spools share. Thread-safe.
     *
     * @param usedBytes the size of all their files
     */
    public record Space(Path directory, AtomicLong usedBytes) {
        /** Spools leave most of the free space to the stores. */
        private boolean isAvailable() {
            return usedBytes.get() < directory.toFile().getUsableSpace() / 4;
        }
    }

    Spool(Space space) {
        this.space = space;
    }

    boolean isEmpty() {
        return start == end;
    }

    /** Returns how many further bytes may be appended. */
    long room() {
        return space.isAvailable() ? BYTES_MAX - (end - start) : 0;
    }

    void append(ByteBuf bytes) throws IOException {
        if (file == null) {
            Path name = space.directory.resolve("spool-" + UUID.randomUUID());
            file = FileChannel.open(name, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE);
        }
        while (bytes.isReadable()) {
            long before = fileBytes();
            end += bytes.readBytes(file, end % RING_BYTES, contiguous(end, bytes.readableBytes()));
            space.usedBytes.addAndGet(fileBytes() - before);
        }
    }

    /** Moves the oldest bytes into a buffer, at most as many as it has room for. */
    void moveTo(ByteBuf target) throws IOException {
        int length = contiguous(start, Math.min(end - start, target.writableBytes()));
        start += target.writeBytes(Objects.requireNonNull(file), start % RING_BYTES, length);
        if (isEmpty()) {
            clear();
        }
    }

    void clear() throws IOException {
        space.usedBytes.addAndGet(-fileBytes());
        start = 0;
        end = 0;
        try (FileChannel _ = file) {
            file = null;
        }
    }

    private long fileBytes() {
        return Math.min(end, RING_BYTES);
    }

    private static int contiguous(long position, long bytes) {
        return (int) Math.min(bytes, RING_BYTES - position % RING_BYTES);
    }
}
