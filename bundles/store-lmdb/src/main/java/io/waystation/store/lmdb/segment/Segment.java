package io.waystation.store.lmdb.segment;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.Environment;
import io.waystation.store.lmdb.env.PageGuard;
import io.waystation.store.lmdb.env.ReadView;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.segment.SegmentMeta.KeyRun;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A range of the log, stored in its own LMDB environment. It is open for writing until it is
 * {@linkplain #seal sealed}, and afterwards is opened read-only on demand. Any thread may read;
 * only one thread at a time may write, seal or delete.
 */
public final class Segment {
    private static final Logger log = LoggerFactory.getLogger(Segment.class);

    /** The file that marks a segment as immutable. */
    public static final String SEALED_FILE = "sealed";

    /**
     * The number of bytes by which {@link #shrink} truncates the file in each step. A device can
     * discard this amount in a few milliseconds.
     */
    private static final long SHRINK_STEP_BYTES = 16 << 20;

    private final Path directory;
    private final long mapBytes;
    private final PageGuard guard;
    private volatile SegmentRow row;
    private volatile @Nullable Environment environment;

    /**
     * The LMDB environments that this segment has stopped using, but that may still have readers.
     */
    private final List<Environment> retired = new ArrayList<>();

    private volatile boolean isSealed;
    private boolean isClosed;
    private volatile boolean isUnsealable;
    private volatile long recordedBytes;

    /** Whether the segment has been read since the last call of {@link #unmapIfIdle}. */
    private volatile boolean isInUse;

    /** Finds the segment that holds this one's live entries after a rewrite. */
    private volatile Supplier<@Nullable Segment> successor = () -> null;

    Segment(Path segments, SegmentRow row, long mapBytes, StoreHealth health) {
        this.directory = segments.resolve(row.name());
        this.row = row;
        this.mapBytes = mapBytes;
        this.guard = new PageGuard(directory, health, false);
        this.isSealed = Files.exists(directory.resolve(SEALED_FILE));
    }

    public SegmentRow row() {
        return row;
    }

    public long basePosition() {
        return row.basePosition();
    }

    public boolean isSealed() {
        return isSealed;
    }

    public boolean isSparse() {
        return row.isSparse();
    }

    Path directory() {
        return directory;
    }

    /** Returns the path of this segment's data file. */
    public Path file() {
        return directory.resolve(Environment.DATA_FILE);
    }

    PageGuard guard() {
        return guard;
    }

    /** Records that this segment is damaged, and returns the exception to throw. */
    public StoreDamagedException damaged(String problem) {
        return guard.damaged(problem);
    }

    void isolateMissing() {
        isUnsealable = true;
        var _ = damaged("the file is missing or empty");
    }

    /**
     * Returns whether damage prevents writing. Such a segment stays unsealed until it is dropped.
     */
    boolean isIsolated() {
        return isUnsealable || guard.hasInvalidPages();
    }

    /** Returns the size of the data file, or 0 if there is none. */
    public long bytesOnDisk() {
        try {
            return Files.size(directory.resolve(Environment.DATA_FILE));
        } catch (IOException absent) {
            return 0;
        }
    }

    /**
     * Caches the file's size. Must be called after the last frame has been written to the segment.
     */
    void recordSize() {
        recordedBytes = bytesOnDisk();
    }

    /** Returns the size of a segment that is no longer written, without a system call. */
    public long recordedBytes() {
        return recordedBytes;
    }

    /**
     * Returns a view of the segment's current content, or null if the segment has been dropped. If
     * it has been rewritten, the view is of its successor, which may cover a wider range.
     */
    public @Nullable SegmentView read() {
        SegmentView own = readOwn();
        Segment next = own == null ? successor.get() : null;
        return next == null ? own : next.read();
    }

    /**
     * Returns a view of this very segment.
     *
     * @throws WaystationException ({@code RETRY}) if it has been dropped or rewritten
     */
    public SegmentView readOrThrow() {
        SegmentView own = readOwn();
        if (own == null) {
            throw new WaystationException(Category.RETRY, "Segment " + this + " is closed");
        }
        return own;
    }

    /** Sets where readers that still refer to this segment continue once it is closed. */
    void forwardTo(Supplier<@Nullable Segment> next) {
        successor = next;
    }

    /** Checks all pages, so that reading the whole segment cannot abort the process. */
    public void checkPages() {
        try (SegmentView _ = readOrThrow()) {
            runToCompletion(guard.scrub());
        }
    }

    /**
     * Returns whether a snapshot has a hard link to the file, so that deleting it frees nothing.
     */
    public boolean isShared() throws IOException {
        return !Files.getAttribute(file(), "unix:nlink").equals(1);
    }

    private @Nullable SegmentView readOwn() {
        if (!isInUse) {
            isInUse = true;
        }
        Environment current = environment;
        ReadView view = current == null ? null : current.tryRead();
        if (view == null) {
            view = openAndRead();
        }
        return view == null ? null : new SegmentView(this, view);
    }

    private synchronized @Nullable ReadView openAndRead() {
        if (isClosed) {
            return null;
        }
        Environment current = environment;
        if (current == null) {

            try {
                current = Environment.openForReading(guard, mapBytes);
            } catch (LmdbException failed) {
                throw new WaystationException(
                        Category.ERROR,
                        "Segment " + this + " cannot be opened: " + failed.getMessage(),
                        failed);
            }
            environment = current;
        }
        return current.tryRead();
    }

    /**
     * Opens this segment for writing.
     *
     * @return its metadata, or null if its first commit has not happened
     */
    synchronized @Nullable SegmentMeta openForWriting() {
        Environment opened = Environment.openForWriting(guard, mapBytes);
        environment = opened;
        try (ReadView view = opened.tryRead()) {
            return view == null ? null : SegmentMeta.read(view, this);
        }
    }

    synchronized void reopenForWriting() {
        Environment before = environment;
        closeEnvironment();
        if (before != null) {
            before.closeForReopening();
        }
        openForWriting();
    }

    /** After a failed write of its meta page, LMDB refuses reads too until it is reopened. */
    private synchronized void reopenUnlessWritable() {
        Environment current = environment;
        if (!isClosed && (current == null || !current.isWritable())) {
            reopenForWriting();
        }
    }

    WriteTxn write() {
        Environment current = environment;
        if (current == null) {
            throw new WaystationException(Category.ERROR, "Segment " + this + " is closed");
        }
        return current.write();
    }

    /**
     * Updates this segment's entry in the segment list from its metadata. The store time of the
     * first record is known only after the first write.
     */
    void updateRow(SegmentMeta meta) {
        row =
                new SegmentRow(
                        meta.basePosition(), meta.firstIndex(), meta.firstTimeMs(), row.revision());
    }

    /**
     * Makes this segment immutable: merges the sorted runs of its key index, builds a Bloom filter
     * of the keys and closes the segment for writing.
     */
    void seal() {
        try {
            // The reopening after an earlier attempt may have failed too.
            reopenUnlessWritable();
            // Check LMDB's pages before merging the key index, because the merge reads pages that
            // may have been corrupted on disk since they were written.
            runToCompletion(guard.scrub());
            mergeKeys();
            recordSize();
            markSealed();
        } catch (StoreDamagedException damaged) {
            isUnsealable = true;
            throw damaged;
        } catch (LmdbException failed) {
            reopenUnlessWritable();
            throw failed;
        }
    }

    static void runToCompletion(StoreScrub pass) {
        long bytes = 0;
        while (bytes != StoreScrub.DONE) {
            bytes = pass.step();
        }
    }

    private void mergeKeys() {
        try (WriteTxn txn = write()) {
            SegmentMeta meta = SegmentMeta.read(txn, this);
            if (meta != null && !meta.isSealed()) {
                KeyFilter filter =
                        new KeyFilter(meta.keyRuns().stream().mapToLong(KeyRun::entries).sum());
                KeyRun merged = KeyMerge.merge(txn, meta.keyRuns(), filter);
                meta.sealed(merged, filter.write(txn)).write(txn);
                txn.commit();
            }
        }
    }

    private void markSealed() {
        BlockChecksums checksums = new BlockChecksums(this);
        runToCompletion(checksums);
        try {
            checksums.save();
            Files.write(directory.resolve(SEALED_FILE), new byte[0]);
            Directories.fsync(directory);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.RETRY, "Cannot mark segment " + this + " as sealed", failed);
        }
        isSealed = true;
        closeEnvironment();
    }

    /** Returns whether this is a sealed segment that a reader has opened. */
    public boolean isMappedOnDemand() {
        return isSealed && environment != null;
    }

    /**
     * Closes a sealed segment's file unless it has been read since the previous call. Open views
     * remain valid, and the next read opens the file again. Thread-safe.
     */
    public void unmapIfIdle() {
        if (isSealed && !isInUse) {
            closeEnvironment();
        }
        isInUse = false;
    }

    private synchronized void closeEnvironment() {
        Environment current = environment;
        environment = null;
        if (current != null) {
            current.retire();
            retired.add(current);
            retired.removeIf(each -> !each.isMapped());
        }
    }

    /** Closes this segment to new readers. Open views remain valid. */
    synchronized void close() {
        isClosed = true;
        guard.close();
        closeEnvironment();
    }

    /**
     * Truncates the data file in steps before it is deleted. Discarding all blocks at once would
     * stall the device and delay acknowledgements. Does nothing if the file is still mapped or is
     * hard-linked by a snapshot.
     */
    void shrink() {
        Path file = directory.resolve(Environment.DATA_FILE);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {

            long bytes = isShared() || isMapped() ? 0 : channel.size();
            while (bytes > SHRINK_STEP_BYTES) {
                bytes -= SHRINK_STEP_BYTES;
                channel.truncate(bytes).force(true);
            }
        } catch (IOException failed) {
            log.info("{} is deleted at once: {}", this, failed.toString());
        }
    }

    private synchronized boolean isMapped() {
        return environment != null || retired.stream().anyMatch(Environment::isMapped);
    }

    /**
     * Writes a point-in-time copy into a directory of segments. Must not be called while this
     * segment is being sealed.
     */
    void copyTo(Path segments) throws IOException {
        Path target = Files.createDirectory(segments.resolve(row.name()));
        Path file = target.resolve(Environment.DATA_FILE);
        Environment current = environment;
        if (isSealed) {
            Files.createLink(file, directory.resolve(Environment.DATA_FILE));
            Path checksums = directory.resolve(BlockChecksums.FILE);
            if (Files.exists(checksums)) {
                Files.createLink(target.resolve(BlockChecksums.FILE), checksums);
            }
            Files.write(target.resolve(SEALED_FILE), new byte[0]);
        } else if (current != null) {
            current.copyTo(target);
            Directories.fsync(file);
        } else if (!isClosed && !isIsolated()) {
            throw new IOException(
                    "Segment " + this + " could not be reopened after a failed write");
        }
        Directories.fsync(target);
    }

    /** Allocates a staging buffer for {@link ChunkWriter}. */
    static ByteBuffer newStaging() {
        return ByteBuffer.allocateDirect(ChunkWriter.CHUNK_BYTES);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
