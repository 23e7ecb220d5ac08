package io.waystation.store.lmdb.powercut;

import io.waystation.store.lmdb.journal.JournalFile;
import io.waystation.store.lmdb.journal.JournalFiles;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * An in-memory file system that records all operations and can simulate a full disk and I/O errors.
 * Reads see all earlier writes; {@link PowerCut} derives the effects of a power failure from the
 * recording. Thread-safe.
 */
public final class RecordingFiles implements JournalFiles {
    private final Map<Path, Content> files = new HashMap<>();
    private final List<DiskOperation> operations = new ArrayList<>();
    private final Predicate<DiskOperation> dropped;
    private long bytesMax = Long.MAX_VALUE;
    private Predicate<DiskOperation> failing = operation -> false;
    private String failure = "";

    /**
     * Creates a file system with the given content.
     *
     * @param image the initial, durable content
     * @param dropped selects the operations to omit from the recording, in order to inject a fault
     */
    public RecordingFiles(DiskImage image, Predicate<DiskOperation> dropped) {
        this.dropped = dropped;
        image.files().forEach((path, bytes) -> files.put(path, new Content(bytes)));
    }

    /** Creates an empty file system without faults. */
    public RecordingFiles() {
        this(DiskImage.EMPTY, operation -> false);
    }

    /** Returns the live list of recorded operations, which grows with later operations. */
    public List<DiskOperation> operations() {
        return operations;
    }

    /** Returns the current content as a process sees it, including unsynced writes. */
    public synchronized DiskImage image() {
        Map<Path, byte[]> image = new HashMap<>();
        files.forEach((path, content) -> image.put(path, content.copy()));
        return new DiskImage(Map.copyOf(image));
    }

    /** Sets the capacity of the disk, in bytes. */
    public synchronized void limit(long bytes) {
        bytesMax = bytes;
    }

    /**
     * Makes matching operations fail, without any effect, with an {@code IOException} that has the
     * given message.
     */
    public synchronized void failOn(Predicate<DiskOperation> operation, String message) {
        failing = operation;
        failure = message;
    }

    private void recordOperation(DiskOperation operation) throws IOException {
        if (failing.test(operation)) {
            throw new IOException(failure);
        }
        if (!dropped.test(operation)) {
            operations.add(operation);
        }
    }

    private long bytesUsed() {
        return files.values().stream().mapToLong(content -> content.size).sum();
    }

    @Override
    public void createDirectory(Path directory) {
        // This file system treats every directory as existing and durable.
    }

    @Override
    public synchronized List<String> list(Path directory) {
        return files.keySet().stream()
                .filter(path -> directory.equals(path.getParent()))
                .map(path -> path.getFileName().toString())
                .toList();
    }

    @Override
    public synchronized JournalFile open(Path file) throws IOException {
        Content content = files.get(file);
        if (content == null) {
            throw new NoSuchFileException(file.toString());
        }
        return new OpenFile(file, content);
    }

    @Override
    public synchronized JournalFile create(Path file) throws IOException {
        if (files.containsKey(file)) {
            recordOperation(new DiskOperation.Delete(file));
        }
        recordOperation(new DiskOperation.Create(file));
        Content content = new Content(new byte[0]);
        files.put(file, content);
        return new OpenFile(file, content);
    }

    @Override
    public synchronized void delete(Path file) throws IOException {
        recordOperation(new DiskOperation.Delete(file));
        files.remove(file);
    }

    @Override
    public synchronized void force(Path directory) throws IOException {
        recordOperation(new DiskOperation.ForceDirectory(directory, operations.size()));
    }

    @Override
    public synchronized long usableBytes(Path directory) {
        return Math.max(0, bytesMax - bytesUsed());
    }

    private static final class Content {
        private byte[] bytes;
        private int size;

        Content(byte[] bytes) {
            this.bytes = bytes.clone();
            this.size = bytes.length;
        }

        byte[] copy() {
            return Arrays.copyOf(bytes, size);
        }

        void put(byte[] source, int at) {
            int end = at + source.length;
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
            }
            System.arraycopy(source, 0, bytes, at, source.length);
            size = Math.max(size, end);
        }
    }

    private final class OpenFile implements JournalFile {
        private final Content content;
        private Path path;
        private boolean isClosed;

        OpenFile(Path path, Content content) {
            this.path = path;
            this.content = content;
        }

        @Override
        public Path path() {
            synchronized (RecordingFiles.this) {
                return path;
            }
        }

        @Override
        public long size() {
            synchronized (RecordingFiles.this) {
                return content.size;
            }
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long at) throws IOException {
            synchronized (RecordingFiles.this) {
                int length = 0;
                for (int i = 0; i < count; i++) {
                    length += sources[i].remaining();
                }
                byte[] bytes = new byte[length];
                int offset = 0;
                for (int i = 0; i < count; i++) {
                    int part = sources[i].remaining();
                    sources[i].get(bytes, offset, part);
                    offset += part;
                }
                put(bytes, at);
            }
        }

        private void put(byte[] bytes, long at) throws IOException {
            long growth = at + bytes.length - content.size;
            if (growth > 0 && growth > bytesMax - bytesUsed()) {
                throw new IOException("No space left on device");
            }
            recordOperation(new DiskOperation.Write(path, at, ByteBuffer.wrap(bytes)));
            content.put(bytes, (int) at);
        }

        @Override
        public int read(ByteBuffer target, long at) {
            synchronized (RecordingFiles.this) {
                int length = Math.clamp(content.size - at, 0, target.remaining());
                if (length > 0) {
                    target.put(content.bytes, (int) at, length);
                }
                return length;
            }
        }

        @Override
        public void preallocate(long size) throws IOException {
            synchronized (RecordingFiles.this) {
                put(new byte[(int) (size - content.size)], content.size);
                force();
            }
        }

        @Override
        public void force() throws IOException {
            synchronized (RecordingFiles.this) {
                recordOperation(new DiskOperation.Force(path, operations.size()));
                if (isClosed) {
                    throw new ClosedChannelException();
                }
            }
        }

        @Override
        public void rename(String name) throws IOException {
            synchronized (RecordingFiles.this) {
                Path to = path.resolveSibling(name);
                recordOperation(new DiskOperation.Rename(path, to));
                files.remove(path);
                files.put(to, content);
                path = to;
            }
        }

        @Override
        public void close() {
            synchronized (RecordingFiles.this) {
                isClosed = true;
            }
        }
    }
}
