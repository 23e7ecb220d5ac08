package io.waystation.store.lmdb.journal;

import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Files that are ready to hold frames: written once over their whole length, so that forcing a
 * frame never waits for the file system to find room. One is kept ahead, made in the background.
 * Thread-safe.
 */
final class FilePool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FilePool.class);

    private final Path folder;
    private final JournalFiles files;
    private final JournalSettings settings;
    private final Executor background;

    /** Held while a file is made: who needs it at once waits instead of making another. */
    private final Object making = new Object();

    private final ArrayDeque<JournalFile> ready = new ArrayDeque<>();
    private long nextNumber = 1;
    private boolean isPreparing;
    private boolean isFullTold;
    private boolean closed;

    FilePool(Path folder, JournalFiles files, JournalSettings settings, Executor background) {
        this.folder = folder;
        this.files = files;
        this.settings = settings;
        this.background = background;
    }

    /** Takes over a spare file that an earlier opening left, or removes it when it is no use. */
    void adopt(String name) throws IOException {
        Path path = folder.resolve(name);
        JournalFile file = files.open(path);
        synchronized (ready) {
            nextNumber = Math.max(nextNumber, FileNames.spareNumber(name) + 1);
            if (file.size() == settings.fileBytes() && ready.size() < settings.recycledFilesMax()) {
                ready.add(file);
                return;
            }
        }
        file.close();
        files.delete(path);
    }

    /**
     * A file that is ready to hold frames.
     *
     * @param size how large it must be: {@code fileBytes} is at hand, other sizes are made
     * @throws WaystationException ({@code RETRY}) when there is none and none can be made
     */
    JournalFile take(long size) {
        JournalFile file = size == settings.fileBytes() ? poll() : null;
        if (file != null) {
            return file;
        }
        synchronized (making) {
            file = size == settings.fileBytes() ? poll() : null;
            try {
                return file != null ? file : make(size);
            } catch (IOException e) {
                // Whatever the reason, nothing of the log was touched.
                throw DiskFull.error(folder, e);
            }
        }
    }

    /** Takes a file back that was not used after all. */
    void giveBack(JournalFile file) {
        synchronized (ready) {
            ready.addFirst(file);
        }
    }

    /** Durably takes a file out of the log, and keeps it to be written again if it is of use. */
    void recycle(JournalFile file) throws IOException {
        String name = null;
        synchronized (ready) {
            if (file.size() == settings.fileBytes() && ready.size() < settings.recycledFilesMax()) {
                name = FileNames.spare(nextNumber++);
            }
        }
        if (name == null) {
            files.delete(file.path());
            files.force(folder);
            file.close();
            return;
        }
        file.rename(name);
        files.force(folder);
        giveBack(file);
    }

    /** Makes a file in the background if none is ready. */
    void prepareAhead() {
        synchronized (ready) {
            if (isPreparing || closed || !ready.isEmpty()) {
                return;
            }
            isPreparing = true;
        }
        try {
            background.execute(this::prepare);
        } catch (RejectedExecutionException e) {
            LOG.debug("Skipped preallocating a journal file: {}", e.getMessage());
            prepared(null);
        }
    }

    private void prepare() {
        JournalFile made = null;
        synchronized (making) {
            try {
                if (isWanted()) {
                    made = make(settings.fileBytes());
                    isFullTold = false;
                }
            } catch (IOException e) {
                tellOnce(e);
            } finally {
                prepared(made);
            }
        }
    }

    /** Once for each time that the disk gets full: every append tries again. */
    private void tellOnce(IOException cause) {
        if (!isFullTold) {
            isFullTold = true;
            LOG.warn("Failed to preallocate a journal file in {}: {}", folder, cause.getMessage());
        }
    }

    private boolean isWanted() {
        synchronized (ready) {
            return ready.isEmpty() && !closed;
        }
    }

    private void prepared(@Nullable JournalFile made) {
        synchronized (ready) {
            isPreparing = false;
            if (made != null) {
                ready.add(made);
            }
        }
    }

    private @Nullable JournalFile poll() {
        synchronized (ready) {
            return ready.poll();
        }
    }

    private JournalFile make(long size) throws IOException {
        long usable = files.usableBytes(folder);
        if (usable < size + settings.diskReserveBytes()) {
            throw new IOException(
                    "a journal file needs "
                            + size
                            + " bytes; "
                            + usable
                            + " bytes are free, of which "
                            + settings.diskReserveBytes()
                            + " are reserved for LMDB");
        }
        String name;
        synchronized (ready) {
            name = FileNames.spare(nextNumber++);
        }
        Path temporary = folder.resolve(name + FileNames.TEMPORARY);
        JournalFile file = files.create(temporary);
        try {
            file.preallocate(size);
            file.rename(name);
            return file;
        } catch (IOException e) {
            file.close();
            files.delete(temporary);
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (making) {
            synchronized (ready) {
                closed = true;
                for (JournalFile file : ready) {
                    file.close();
                }
                ready.clear();
            }
        }
    }
}
