package io.waystation.store.lmdb.segment;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.spi.store.StoreScrub;
import io.waystation.store.lmdb.env.Environment;
import io.waystation.store.lmdb.env.Folders;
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
import java.util.Locale;

/**
 * A range of the log in an LMDB environment of its own. Open for writing until it is {@linkplain
 * #seal sealed}, then opened for reading when that is asked for. Reading is for any thread;
 * writing, sealing and deleting for one at a time.
 */
public final class Segment {
    private static final Logger log = LoggerFactory.getLogger(Segment.class);

    /** The file that marks a segment as immutable. */
    public static final String SEALED_FILE = "sealed";

    /** A few milliseconds of a device that is told that they are free. */
    private static final long PIECE_BYTES = 16 << 20;

    private final Path folder;
    private final long mapBytes;
    private final PageGuard guard;
    private volatile SegmentRow row;
    private volatile @Nullable Environment environment;

    /** Retired, and perhaps still read. */
    private final List<Environment> retired = new ArrayList<>();

    private volatile boolean isSealed;
    private boolean isClosed;
    private volatile boolean isUnsealable;

    Segment(Path segments, SegmentRow row, long mapBytes, StoreHealth health) {
        this.folder = segments.resolve(name(row.basePosition()));
        this.row = row;
        this.mapBytes = mapBytes;
        this.guard = new PageGuard(folder, health, false);
        this.isSealed = Files.exists(folder.resolve(SEALED_FILE));
    }

    static String name(long basePosition) {
        return String.format(Locale.ROOT, "%016x", basePosition);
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

    Path folder() {
        return folder;
    }

    /** Returns its data file. */
    public Path file() {
        return folder.resolve(Environment.DATA_FILE);
    }

    PageGuard guard() {
        return guard;
    }

    /** Records that this segment is damaged, and returns the error. */
    public StoreDamagedException damaged(String what) {
        return guard.damaged(what);
    }

    void isolateMissing() {
        isUnsealable = true;
        var unused = damaged("the file is missing or empty");
    }

    /** Whether damage forbids writing. Such a segment stays unsealed until it is dropped. */
    boolean isIsolated() {
        return isUnsealable || guard.hasInvalidPages();
    }

    /** Returns the size of its data file; 0 if there is none. */
    public long bytesOnDisk() {
        try {
            return Files.size(folder.resolve(Environment.DATA_FILE));
        } catch (IOException goneOrNotYetThere) {
            return 0;
        }
    }

    /** What it holds now; null when it was dropped. */
    public @Nullable SegmentView read() {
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
     * Opens it for writing.
     *
     * @return its description; null when it holds none because it was being made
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

    WriteTxn write() {
        Environment current = environment;
        if (current == null) {
            throw new WaystationException(Category.ERROR, "Segment " + this + " is closed");
        }
        return current.write();
    }

    /** Its first record is known now. */
    void describe(SegmentMeta meta) {
        row = new SegmentRow(meta.basePosition(), meta.firstIndex(), meta.firstTimeMs());
    }

    /** Merges its runs of keys, makes their filter, and ends writing. */
    void seal() {
        try {
            // The merge walks pages that may have been on the disk for a long time.
            complete(guard.scrub());
            mergeKeys();
            markSealed();
        } catch (StoreDamagedException damaged) {
            isUnsealable = true;
            throw damaged;
        }
    }

    private static void complete(StoreScrub pass) {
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
        complete(checksums);
        try {
            checksums.save();
            Files.write(folder.resolve(SEALED_FILE), new byte[0]);
            Folders.force(folder);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.RETRY, "Cannot mark segment " + this + " as sealed", failed);
        }
        isSealed = true;
        closeEnvironment();
    }

    private synchronized void closeEnvironment() {
        Environment current = environment;
        environment = null;
        if (current != null) {
            current.retire();
            retired.add(current);
        }
    }

    /** Ends reading: views that are open stay valid. */
    synchronized void close() {
        isClosed = true;
        guard.close();
        closeEnvironment();
    }

    /**
     * Gives the bytes of its file back before the file is deleted, a piece at a time: a device that
     * is told of all of them at once does nothing else meanwhile, and acknowledgements wait. Not of
     * a file that is still read, or that a copy shares.
     */
    void shrink() {
        Path file = folder.resolve(Environment.DATA_FILE);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            boolean isShared = !Files.getAttribute(file, "unix:nlink").equals(1);
            long bytes = isShared || isMapped() ? 0 : channel.size();
            while (bytes > PIECE_BYTES) {
                bytes -= PIECE_BYTES;
                channel.truncate(bytes).force(true);
            }
        } catch (IOException failed) {
            log.info("{} is deleted at once: {}", this, failed.toString());
        }
    }

    private synchronized boolean isMapped() {
        return environment != null || retired.stream().anyMatch(Environment::isMapped);
    }

    /** Writes a copy as of one moment into a folder of segments. Not while it is being sealed. */
    void copyTo(Path segments) throws IOException {
        Path target = Files.createDirectory(segments.resolve(name(basePosition())));
        Path file = target.resolve(Environment.DATA_FILE);
        Environment current = environment;
        if (isSealed) {
            Files.createLink(file, folder.resolve(Environment.DATA_FILE));
            Path checksums = folder.resolve(BlockChecksums.FILE);
            if (Files.exists(checksums)) {
                Files.createLink(target.resolve(BlockChecksums.FILE), checksums);
            }
            Files.write(target.resolve(SEALED_FILE), new byte[0]);
        } else if (current != null) {
            current.copyTo(target);
            Folders.force(file);
        }
        Folders.force(target);
    }

    /** A buffer for {@link ChunkWriter}. */
    static ByteBuffer newStaging() {
        return ByteBuffer.allocateDirect(ChunkWriter.CHUNK_BYTES);
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
