package io.waystation.store.lmdb.journal;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The write-ahead journal, which holds the newest part of a broker group's log as checksum-chained
 * frames in recycled files. A frame survives a process crash once {@link #append} has returned, and
 * a power failure once {@link #force} has returned.
 *
 * <p>Only one thread at a time may append, truncate, reset or close. Other threads may call {@link
 * #force} and {@link #recycle} concurrently. Any thread may read, without locking. The owner must
 * ensure that the directory is opened only once.
 *
 * <p>A {@code FATAL} error means that the content of the device is unknown. All further writes fail
 * until the journal is reopened and recovered.
 */
public final class Journal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private final Path directory;
    private final JournalSettings settings;
    private final FilePool pool;
    private final StartFile startFile;
    private final MetaFiles meta;
    private final LiveFiles live;
    private final JournalReader reader;

    /**
     * Guards the removal of files. The lock order is {@code recycleLock}, {@code forceLock}, {@code
     * writeLock}.
     */
    private final ReentrantLock recycleLock = new ReentrantLock();

    private final ReentrantLock forceLock = new ReentrantLock();

    /**
     * Guards the appender. {@link #force} holds this lock only briefly before and after the fsync,
     * not during it.
     */
    private final ReentrantLock writeLock = new ReentrantLock();

    private final Appender appender;
    private final Truncation truncation;
    private final List<LiveFile> filesToSync = new ArrayList<>();
    private volatile @Nullable WaystationException fatalError;
    private volatile boolean hasFsyncFailed;
    private boolean closed;

    private Journal(JournalLoader loader) {
        this.directory = loader.directory;
        this.settings = loader.settings;
        this.pool = loader.pool;
        this.startFile = loader.startFile();
        this.meta = loader.meta;
        this.live = new LiveFiles(loader.live, loader.tail);
        this.reader = new JournalReader(live);
        this.appender = new Appender(directory, loader.files, settings, pool, live, loader.tail);
        this.truncation = new Truncation(loader, live, appender);
    }

    /**
     * Opens the journal in a directory, creating it if necessary, and recovers from any crash.
     * Blocks while it reads the live files.
     *
     * @param background the executor that preallocates files; its tasks block on I/O
     * @throws WaystationException {@code FATAL} if fsynced frames are damaged or missing, in which
     *     case nothing was changed and the message gives the file, offset and index; {@code RETRY}
     *     if there is no space for the first file
     */
    public static Journal open(
            Path directory, JournalFiles files, JournalSettings settings, Executor background) {
        return open(directory, files, settings, background, new ChainRule());
    }

    static Journal open(
            Path directory,
            JournalFiles files,
            JournalSettings settings,
            Executor background,
            ChainRule rule) {
        JournalLoader loader = new JournalLoader(directory, files, settings, background, rule);
        try {
            loader.run();
        } catch (IOException e) {
            loader.abandon();
            throw DiskFull.isCauseOf(e)
                    ? DiskFull.error(directory, e)
                    : JournalErrors.failed("opening", directory, e);
        } catch (RuntimeException e) {
            loader.abandon();
            throw e;
        }
        Journal journal = new Journal(loader);
        journal.pool.prepareAhead();
        return journal;
    }

    /**
     * Returns the range of appended frames, including any that are not fsynced yet. Does not block.
     */
    public LogBounds bounds() {
        return live.bounds();
    }

    /** Returns the last index that survives a power failure. Does not block. */
    public long forcedIndex() {
        return live.forcedIndex();
    }

    /**
     * Returns the total size of the files that contain log frames, counting only the written part
     * of the last one. Does not block.
     */
    public long bytesInUse() {
        return live.bytesInUse();
    }

    /**
     * Returns the upper limit of {@link #bytesInUse}. Appends may already be rejected when less
     * than one file's size remains.
     */
    public long bytesMax() {
        return settings.totalBytesMax();
    }

    /**
     * Returns the value of {@link #bytesInUse} up to which appends are never rejected for lack of
     * capacity. It is {@link #bytesMax} minus the size of one file.
     */
    public long bytesGuaranteed() {
        return settings.totalBytesMax() - settings.fileBytes();
    }

    /** Returns the durable metadata that is stored alongside the log. */
    public LogMeta meta() {
        return meta;
    }

    /**
     * Writes frames as one batch, without an fsync. They are visible to readers on return.
     *
     * @param frames the frames to append. Their indexes must be consecutive from {@code lastIndex +
     *     1}, and their terms must not decrease. Each record must start at the log's {@code
     *     endPosition} and must be intact, because its checksum is not verified here
     * @throws WaystationException {@code RETRY} if the disk or the journal is full; {@code ERROR}
     *     if a frame does not continue the log; {@code FATAL} if the write failed. After {@code
     *     RETRY} or {@code ERROR}, nothing was appended
     */
    public void append(List<LogFrame> frames) {
        append(frames, false);
    }

    /**
     * Like {@link #append(List)}, but can exceed {@link #bytesMax}.
     *
     * @param mayGrow whether to accept the frames even if the journal is full
     */
    public void append(List<LogFrame> frames, boolean mayGrow) {
        try {
            writeLock.lock();
            try {
                checkUsable();
                if (!frames.isEmpty()) {
                    appender.append(frames, mayGrow);
                    live.publish(appender.tail());
                }
            } finally {
                writeLock.unlock();
            }
        } catch (IOException e) {
            throw handleAppendFailure(e);
        }
        pool.prepareAhead();
    }

    /**
     * Handles a failed write and returns the exception to throw. Files are preallocated, so a write
     * can run out of disk space only on a copy-on-write file system. In that case the journal
     * starts a new incarnation (a number stamped on every frame). Recovery then ignores any partly
     * written frames, because they carry the old number.
     */
    private WaystationException handleAppendFailure(IOException cause) {
        lockAll();
        try {
            if (appender.hasRolled() || !DiskFull.isCauseOf(cause)) {
                return markFailed(JournalErrors.failed("writing to", directory, cause));
            }
            forceLocked();
            truncation.startIncarnation(appender.tail());
            return DiskFull.error(directory, cause);
        } catch (IOException e) {
            e.addSuppressed(cause);
            return markFailed(JournalErrors.failed("writing to", directory, e));
        } finally {
            unlockAll();
        }
    }

    /**
     * Fsyncs all frames that were appended before the call. Appends may continue concurrently.
     *
     * @return the last index that survives a power failure
     * @throws WaystationException {@code FATAL} if the fsync failed. It is never retried, because
     *     the operating system reports such an error only once and discards the data.
     */
    public long force() {
        forceLock.lock();
        try {
            return forceLocked();
        } catch (IOException e) {
            throw markFailed(JournalErrors.failed("forcing", directory, e));
        } finally {
            forceLock.unlock();
        }
    }

    private long forceLocked() throws IOException {
        long target;
        writeLock.lock();
        try {
            checkUsable();
            target = appender.tail().index;
            filesToSync.clear();
            for (LiveFile file : live.all()) {
                if (file.isDirty) {
                    file.isDirty = false;
                    filesToSync.add(file);
                }
            }
            appender.startAtBlock();
        } finally {
            writeLock.unlock();
        }
        for (int i = 0; i < filesToSync.size(); i++) {
            force(filesToSync.get(i).file);
        }
        writeLock.lock();
        try {
            // Align the next frame to a block boundary. Its header will be the first to record this
            // fsync, and recovery searches for such headers only at block boundaries.
            appender.startAtBlock();
            live.markForced(target);
        } finally {
            writeLock.unlock();
        }
        return target;
    }

    /**
     * Fsyncs a file, unless it was recycled and closed concurrently, in which case its frames are
     * no longer needed.
     */
    private void force(JournalFile file) throws IOException {
        try {
            file.force();
        } catch (ClosedChannelException recycled) {
            LOG.debug("{} was recycled before its fsync", file.path());
        } catch (IOException e) {
            hasFsyncFailed = true;
            throw e;
        }
    }

    /** Returns whether an fsync of frames has failed. Does not block. */
    public boolean hasFsyncFailed() {
        return hasFsyncFailed;
    }

    /**
     * Durably removes all frames after an index. After a crash, the log ends either at that index
     * or where it ended before.
     *
     * @param lastIndexKept at least {@code firstIndex - 1}; the call has no effect unless it is
     *     below {@code lastIndex}
     */
    public void truncateSuffix(long lastIndexKept) {
        lockAll();
        try {
            checkUsable();
            if (lastIndexKept >= appender.tail().index) {
                return;
            }
            Check.input(
                    lastIndexKept >= live.bounds().firstIndex() - 1,
                    "cannot truncate after index %s: the journal starts at %s",
                    lastIndexKept,
                    live.bounds().firstIndex());
            forceLocked();
            truncation.truncateAfter(lastIndexKept);
        } catch (IOException e) {
            throw markFailed(JournalErrors.failed("truncating", directory, e));
        } finally {
            unlockAll();
        }
    }

    /**
     * Durably removes all frames, and restarts the log at the given index and position. After a
     * crash, the log is either reset or unchanged.
     *
     * @throws WaystationException {@code RETRY} if there is no space for a new file; nothing was
     *     changed
     */
    public void reset(long nextIndex, long nextPosition) {
        Check.input(
                nextIndex >= 1 && nextPosition >= 0,
                "cannot start a log at index %s, position %s",
                nextIndex,
                nextPosition);
        lockAll();
        try {
            checkUsable();
            truncation.restart(nextIndex, nextPosition, pool.take(settings.fileBytes()));
        } catch (IOException e) {
            throw markFailed(JournalErrors.failed("resetting", directory, e));
        } finally {
            unlockAll();
        }
    }

    /**
     * Recycles the files that contain only frames before an index. Never recycles the last file or
     * a file with unsynced frames.
     */
    public void recycle(long firstIndexNeeded) {
        recycleLock.lock();
        try {
            for (LiveFile file = removeFirst(firstIndexNeeded);
                    file != null;
                    file = removeFirst(firstIndexNeeded)) {
                // Make each file's removal durable before removing the next, so that a crash never
                // leaves a gap in the file sequence.
                pool.recycle(file.file);
            }
        } catch (IOException e) {
            throw markFailed(JournalErrors.failed("recycling files of", directory, e));
        } finally {
            recycleLock.unlock();
        }
    }

    private @Nullable LiveFile removeFirst(long firstIndexNeeded) {
        writeLock.lock();
        try {
            checkUsable();
            LiveFile[] all = live.all();
            if (all.length == 1
                    || all[1].header.firstIndex() > firstIndexNeeded
                    || all[0].lastIndex() > live.forcedIndex()) {
                return null;
            }
            live.removeFirst(appender.tail());
            return all[0];
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Returns the frame at an index with a copy of its payload, or null if the journal does not
     * contain it.
     *
     * @throws WaystationException {@code FATAL} if the frame is corrupt
     */
    public @Nullable LogFrame read(long index) {
        return reader.read(index);
    }

    /**
     * Returns the index of the frame whose record contains a position, or -1 if the position is
     * outside the journal. If the position lies in a gap between records, the result is either -1
     * or a frame that does not contain it. Does not block.
     */
    public long indexOf(long position) {
        return reader.indexOf(position);
    }

    /**
     * Visits the frames from an index up to the last one appended before the call, using large
     * sequential reads.
     *
     * @param index at least {@code firstIndex}
     * @param visitor receives each frame; the payload is valid only during the call
     * @throws WaystationException {@code ERROR} if a frame is not in the journal; {@code FATAL} if
     *     a frame is corrupt
     */
    public void forEachFrom(long index, Consumer<LogFrame> visitor) {
        reader.forEachFrom(index, visitor);
    }

    /** Fsyncs the appended frames, records a clean shutdown and closes the files. Idempotent. */
    @Override
    public void close() {
        lockAll();
        try {
            if (closed) {
                return;
            }
            if (fatalError == null) {
                forceLocked();
                startFile.put(startFile.get().stopped(live.forcedIndex()));
            }
        } catch (IOException e) {
            throw markFailed(JournalErrors.failed("closing", directory, e));
        } finally {
            closeFiles();
            unlockAll();
        }
    }

    /** Closes the files without writing anything, as a process crash would. */
    public void abandon() {
        lockAll();
        try {
            closeFiles();
        } finally {
            unlockAll();
        }
    }

    private void closeFiles() {
        closed = true;
        try {
            pool.close();
            for (LiveFile file : live.all()) {
                file.file.close();
            }
            startFile.close();
        } catch (IOException e) {
            LOG.warn("Closing the files of {} failed: {}", directory, e.getMessage());
        }
    }

    private void checkUsable() {
        WaystationException cause = fatalError;
        if (cause != null) {
            throw new WaystationException(
                    Category.FATAL, "The journal failed before: " + cause.getMessage(), cause);
        }
        Check.that(!closed, "the journal %s is closed", directory);
    }

    private WaystationException markFailed(WaystationException cause) {
        fatalError = cause;
        return cause;
    }

    private void lockAll() {
        recycleLock.lock();
        forceLock.lock();
        writeLock.lock();
    }

    private void unlockAll() {
        writeLock.unlock();
        forceLock.unlock();
        recycleLock.unlock();
    }
}
