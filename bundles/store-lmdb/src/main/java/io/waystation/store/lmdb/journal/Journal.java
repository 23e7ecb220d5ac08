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
 * The tail of a group's log: chained frames in files that are written over and over. What {@link
 * #force} has returned for survives a power cut; what {@link #append} has returned for survives the
 * process.
 *
 * <p>Appending, truncating, resetting and closing are for one thread at a time; {@link #force} and
 * {@link #recycle} may be called by other threads meanwhile; reading is for any thread and takes no
 * lock. The owner sees to it that the folder is opened once only.
 *
 * <p>A {@code FATAL} error means that it is no longer known what is on the device: everything that
 * writes then fails; opening the journal again finds out.
 */
public final class Journal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private final Path folder;
    private final JournalSettings settings;
    private final FilePool pool;
    private final StartFile startFile;
    private final MetaFiles meta;
    private final LiveFiles live;
    private final LogReader reader;

    /** Taken in this order: what takes files away, what forces, what writes. */
    private final ReentrantLock recycleLock = new ReentrantLock();

    private final ReentrantLock forceLock = new ReentrantLock();

    /** Guards the appender; a force holds it only to see what it has to force. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private final Appender appender;
    private final Truncation truncation;
    private final List<LiveFile> forcing = new ArrayList<>();
    private volatile @Nullable WaystationException broken;
    private volatile boolean hasFsyncFailed;
    private boolean closed;

    private Journal(Opening opening) {
        this.folder = opening.folder;
        this.settings = opening.settings;
        this.pool = opening.pool;
        this.startFile = opening.startFile();
        this.meta = opening.meta;
        this.live = new LiveFiles(opening.live, opening.tail);
        this.reader = new LogReader(live);
        this.appender = new Appender(folder, opening.files, settings, pool, live, opening.tail);
        this.truncation = new Truncation(opening, live, appender);
    }

    /**
     * Opens the journal in a folder, making it when there is none, and recovers what a crash left.
     * Blocks: reads the files that are in use.
     *
     * @param background makes files ahead of need; blocks for the device
     * @throws WaystationException {@code FATAL} when forced frames are damaged or missing: the
     *     message names file, offset and index, and nothing was changed; {@code RETRY} when there
     *     is no room for the first file
     */
    public static Journal open(
            Path folder, JournalFiles files, JournalSettings settings, Executor background) {
        return open(folder, files, settings, background, new ChainRule());
    }

    static Journal open(
            Path folder,
            JournalFiles files,
            JournalSettings settings,
            Executor background,
            ChainRule rule) {
        Opening opening = new Opening(folder, files, settings, background, rule);
        try {
            opening.run();
        } catch (IOException e) {
            opening.abandon();
            throw DiskFull.isCauseOf(e)
                    ? DiskFull.error(folder, e)
                    : Damage.failed("opening", folder, e);
        } catch (RuntimeException e) {
            opening.abandon();
            throw e;
        }
        Journal journal = new Journal(opening);
        journal.pool.prepareAhead();
        return journal;
    }

    /** What the journal holds now, appended and perhaps not forced. Does not block. */
    public LogBounds bounds() {
        return live.bounds();
    }

    /** The last index that survives a power cut. Does not block. */
    public long forcedIndex() {
        return live.forcedIndex();
    }

    /** Bytes of the files in use, of the last one only what is written. Does not block. */
    public long bytesInUse() {
        return live.bytesInUse();
    }

    /**
     * What {@link #bytesInUse} cannot pass. Appends may be refused one file before it is reached.
     */
    public long bytesMax() {
        return settings.totalBytesMax();
    }

    /** What {@link #bytesInUse} passes only in the last file: before that, no append is refused. */
    public long bytesSure() {
        return settings.totalBytesMax() - settings.fileBytes();
    }

    /** The small durable facts beside the log. */
    public LogMeta meta() {
        return meta;
    }

    /**
     * Writes frames as one group commit, and does not force them. Readers see them when this
     * returns.
     *
     * @param frames consecutive in index from {@code lastIndex + 1}, terms never lower than before;
     *     a record starts at {@code endPosition} and is intact: it is not checked here
     * @throws WaystationException {@code RETRY} when the disk or the journal is full, {@code ERROR}
     *     when a frame does not continue the log: nothing was appended; {@code FATAL} when writing
     *     failed
     */
    public void append(List<LogFrame> frames) {
        try {
            writeLock.lock();
            try {
                checkUsable();
                if (!frames.isEmpty()) {
                    appender.append(frames);
                    live.publish(appender.tail());
                }
            } finally {
                writeLock.unlock();
            }
        } catch (IOException e) {
            throw failedAppend(e);
        }
        pool.prepareAhead();
    }

    /**
     * Room is made when a file is made, so a full disk here is a matter of file systems that never
     * write in place. What was written of the frames is left to an earlier life.
     */
    private WaystationException failedAppend(IOException cause) {
        lockAll();
        try {
            if (appender.isRolled() || !DiskFull.isCauseOf(cause)) {
                return breakWith(Damage.failed("writing to", folder, cause));
            }
            forceLocked();
            truncation.beginLife(appender.tail());
            return DiskFull.error(folder, cause);
        } catch (IOException e) {
            e.addSuppressed(cause);
            return breakWith(Damage.failed("writing to", folder, e));
        } finally {
            unlockAll();
        }
    }

    /**
     * Makes durable what was appended before the call. Appending goes on meanwhile.
     *
     * @return the last index that survives a power cut
     * @throws WaystationException {@code FATAL} when it failed: it is not tried again, because an
     *     operating system reports such an error once and forgets the data
     */
    public long force() {
        forceLock.lock();
        try {
            return forceLocked();
        } catch (IOException e) {
            throw breakWith(Damage.failed("forcing", folder, e));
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
            forcing.clear();
            for (LiveFile file : live.all()) {
                if (file.isDirty) {
                    file.isDirty = false;
                    forcing.add(file);
                }
            }
            appender.startAtBlock();
        } finally {
            writeLock.unlock();
        }
        for (int i = 0; i < forcing.size(); i++) {
            force(forcing.get(i).file);
        }
        writeLock.lock();
        try {
            // Again: the first frame that can tell of this force is one that recovery looks for.
            appender.startAtBlock();
            live.forced(target);
        } finally {
            writeLock.unlock();
        }
        return target;
    }

    /** A file can be recycled meanwhile, and closed: what it holds is needed no more then. */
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
     * Forgets every frame behind an index, durably: a crash at any step leaves the log ending there
     * or where it ended before.
     *
     * @param lastIndexKept at least {@code firstIndex - 1}; nothing happens when it is not below
     *     {@code lastIndex}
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
            truncation.cutBehind(lastIndexKept);
        } catch (IOException e) {
            throw breakWith(Damage.failed("truncating", folder, e));
        } finally {
            unlockAll();
        }
    }

    /**
     * Forgets every frame, durably; the next one has these coordinates. A crash at any step leaves
     * the log empty there, or as it was.
     *
     * @throws WaystationException {@code RETRY} when there is no room for a file: nothing changed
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
            throw breakWith(Damage.failed("resetting", folder, e));
        } finally {
            unlockAll();
        }
    }

    /**
     * Allows frames before an index to be forgotten: files that hold no other are recycled. Never
     * takes the last file, nor what is not yet forced.
     */
    public void recycle(long firstIndexNeeded) {
        recycleLock.lock();
        try {
            for (LiveFile file = removeFirst(firstIndexNeeded);
                    file != null;
                    file = removeFirst(firstIndexNeeded)) {
                // Each durably before the next, so that a crash never leaves a gap.
                pool.recycle(file.file);
            }
        } catch (IOException e) {
            throw breakWith(Damage.failed("recycling files of", folder, e));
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
     * The frame at an index, with a payload of its own; null when it is no longer or not yet there.
     *
     * @throws WaystationException {@code FATAL} when it is not what was written
     */
    public @Nullable LogFrame read(long index) {
        return reader.read(index);
    }

    /**
     * The index of the frame whose record covers a position, if one does: another one in a hole, or
     * -1. Does not block.
     */
    public long indexOf(long position) {
        return reader.indexOf(position);
    }

    /**
     * Reads the frames from an index to the last one appended before the call, in large steps.
     *
     * @param index at least {@code firstIndex}
     * @param visitor gets each frame; its payload is valid only during the call
     * @throws WaystationException {@code ERROR} when a frame is not, or no longer, there; {@code
     *     FATAL} when one is not what was written
     */
    public void forEachFrom(long index, Consumer<LogFrame> visitor) {
        reader.forEachFrom(index, visitor);
    }

    /**
     * Forces what was appended, notes that this was a clean stop, and closes the files. Harmless
     * when it was called before.
     */
    @Override
    public void close() {
        lockAll();
        try {
            if (closed) {
                return;
            }
            if (broken == null) {
                forceLocked();
                startFile.put(startFile.get().stopped(live.forcedIndex()));
            }
        } catch (IOException e) {
            throw breakWith(Damage.failed("closing", folder, e));
        } finally {
            closeFiles();
            unlockAll();
        }
    }

    /** Closes the files without writing anything, as the end of the process would. */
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
            LOG.warn("Closing the files of {} failed: {}", folder, e.getMessage());
        }
    }

    private void checkUsable() {
        WaystationException cause = broken;
        if (cause != null) {
            throw new WaystationException(
                    Category.FATAL, "The journal failed before: " + cause.getMessage(), cause);
        }
        Check.that(!closed, "the journal %s is closed", folder);
    }

    private WaystationException breakWith(WaystationException cause) {
        broken = cause;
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
