package io.waystation.store.lmdb.journal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A journal file backed by a {@link FileChannel}. An interrupt closes a channel for all threads, so
 * this class then reopens the file and repeats the operation at the same file offset. Only one
 * thread at a time may write.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class ChannelFile implements JournalFile {
    /**
     * The size of each write of a preallocation. Linux caches a file in units (folios) as large as
     * the writes that created it, and every later write and fsync visits all blocks of its unit.
     */
    private static final int ZEROS_LENGTH = 64 << 10;

    /**
     * The number of bytes that preallocation writes between fsyncs, so that it never fills the
     * device's I/O queue.
     */
    private static final int ZEROS_UNFORCED_MAX = 2 << 20;

    private final Object reopenLock = new Object();
    private volatile Path path;
    private volatile FileChannel channel;
    private volatile boolean closed;

    /**
     * The channel whose file position is cached in {@code position}. Caching the position saves a
     * system call per write.
     */
    private @Nullable FileChannel positioned;

    private long position;

    ChannelFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public long size() throws IOException {
        return uninterrupted(FileChannel::size);
    }

    @Override
    public void write(ByteBuffer[] sources, int count, long at) throws IOException {
        long end = at + remaining(sources, count);
        while (remaining(sources, count) > 0) {
            uninterrupted(open -> {
                // Compute the file offset from the bytes left in the buffers, because an
                // interrupted call may have written some of them.
                long from = end - remaining(sources, count);
                if (open != positioned || from != position) {
                    open.position(from);
                }
                positioned = null;
                long written = open.write(sources, 0, count);
                positioned = open;
                position = from + written;
                return written;
            });
        }
    }

    private static long remaining(ByteBuffer[] sources, int count) {
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += sources[i].remaining();
        }
        return bytes;
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        int start = target.position();
        while (target.hasRemaining()) {
            long count =
                    uninterrupted(open -> (long) open.read(target, at + target.position() - start));
            if (count <= 0) {
                break;
            }
        }
        return target.position() - start;
    }

    @Override
    public void preallocate(long size) throws IOException {
        ByteBuffer[] zeros = {ByteBuffer.allocateDirect(ZEROS_LENGTH)};
        long unforced = 0;
        for (long at = size(); at < size; at += zeros[0].limit()) {
            zeros[0].clear().limit((int) Math.min(ZEROS_LENGTH, size - at));
            write(zeros, 1, at);
            unforced += zeros[0].limit();
            if (unforced >= ZEROS_UNFORCED_MAX) {
                force();
                unforced = 0;
            }
        }
        uninterrupted(open -> {
            open.force(true);
            return 0;
        });
    }

    @Override
    public void force() throws IOException {
        uninterrupted(open -> {
            open.force(false);
            return 0;
        });
    }

    @Override
    public void rename(String name) throws IOException {
        synchronized (reopenLock) {
            Path target = path.resolveSibling(name);
            Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
            path = target;
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (reopenLock) {
            closed = true;
            channel.close();
        }
    }

    private long uninterrupted(Call call) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                FileChannel open = channel;
                try {
                    return call.on(open);
                } catch (ClosedChannelException e) {
                    // An interrupt of this thread may have closed the channel. Clear the interrupt
                    // flag so that the retry can succeed; it is restored before returning.
                    interrupted |= Thread.interrupted();
                    reopen(open, e);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void reopen(FileChannel lost, ClosedChannelException cause) throws IOException {
        synchronized (reopenLock) {
            if (closed) {
                throw cause;
            }
            if (channel == lost) {
                channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            }
        }
    }

    /** An operation on the channel, which may be repeated on a reopened channel. */
    private interface Call {
        long on(FileChannel open) throws IOException;
    }
}
