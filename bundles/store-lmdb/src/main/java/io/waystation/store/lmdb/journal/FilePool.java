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
 * A pool of preallocated journal files. Every block of these files has already been written, so an
 * fsync never waits for the file system to allocate blocks. A background task keeps one spare file
 * ready. Thread-safe.
 */
final class FilePool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FilePool.class);

    private final Path directory;
    private final JournalFiles files;
    private final JournalSettings settings;
    private final Executor background;

    /**
     * Held while a file is created, so that a thread that needs a file waits for it instead of
     * creating another.
     */
    private final Object creationLock = new Object();

    private final ArrayDeque<JournalFile> ready = new ArrayDeque<>();
    private long nextNumber = 1;
    private boolean isPreparing;
    private boolean isFailureLogged;
    private boolean closed;

    FilePool(Path directory, JournalFiles files, JournalSettings settings, Executor background) {
        this.directory = directory;
        this.files = files;
        this.settings = settings;
        this.background = background;
    }

    /**
     * Adds a spare file from an earlier run to the pool, or deletes it if it has the wrong size or
     * the pool is full.
     */
    void adopt(String name) throws IOException {
        Path path = directory.resolve(name);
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
     * Returns a preallocated file.
     *
     * @param size the required size; files of {@code fileBytes} come from the pool, and other sizes
     *     are created on demand
     * @throws WaystationException ({@code RETRY}) if no file is available and none can be created
     */
    JournalFile take(long size) {
        JournalFile file = size == settings.fileBytes() ? poll() : null;
        if (file != null) {
            return file;
        }
        synchronized (creationLock) {
            file = size == settings.fileBytes() ? poll() : null;
            try {
                return file != null ? file : create(size);
            } catch (IOException e) {
                // The log is unchanged, so the failure is retriable whatever its cause.
                throw DiskFull.error(directory, e);
            }
        }
    }

    /** Returns an unused file to the pool. */
    void release(JournalFile file) {
        synchronized (ready) {
            ready.addFirst(file);
        }
    }

    /**
     * Durably removes a file from the log. The file is kept for reuse if it has the standard size
     * and the pool is not full.
     */
    void recycle(JournalFile file) throws IOException {
        String name = null;
        synchronized (ready) {
            if (file.size() == settings.fileBytes() && ready.size() < settings.recycledFilesMax()) {
                name = FileNames.spare(nextNumber++);
            }
        }
        if (name == null) {
            files.delete(file.path());
            files.force(directory);
            file.close();
            return;
        }
        file.rename(name);
        files.force(directory);
        release(file);
    }

    /** Creates a spare file in the background if none is ready. */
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
        JournalFile created = null;
        synchronized (creationLock) {
            try {
                if (needsSpare()) {
                    created = create(settings.fileBytes());
                    isFailureLogged = false;
                }
            } catch (IOException e) {
                warnOnce(e);
            } finally {
                prepared(created);
            }
        }
    }

    /**
     * Logs only the first of consecutive failures, because every append retries the preallocation.
     */
    private void warnOnce(IOException cause) {
        if (!isFailureLogged) {
            isFailureLogged = true;
            LOG.warn(
                    "Failed to preallocate a journal file in {}: {}",
                    directory,
                    cause.getMessage());
        }
    }

    private boolean needsSpare() {
        synchronized (ready) {
            return ready.isEmpty() && !closed;
        }
    }

    private void prepared(@Nullable JournalFile created) {
        synchronized (ready) {
            isPreparing = false;
            if (created != null) {
                ready.add(created);
            }
        }
    }

    private @Nullable JournalFile poll() {
        synchronized (ready) {
            return ready.poll();
        }
    }

    private JournalFile create(long size) throws IOException {
        long usable = files.usableBytes(directory);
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
        Path temporary = directory.resolve(name + FileNames.TEMPORARY);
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
        synchronized (creationLock) {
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
