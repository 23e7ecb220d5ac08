package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One LMDB environment with one unnamed database, opened with LMDB's default, durable flags.
 * Counted: it is unmapped when its owner has {@linkplain #retire retired} it and the last view of
 * it is closed, never under a reader. Thread-safe; one write transaction at a time.
 */
public final class Environment {
    /** The name of the file in an environment's folder. */
    public static final String DATA_FILE = "data.mdb";

    private static final int READERS_MAX = 1024;
    private static final int IDLE_VIEWS_MAX = 16;

    /** LMDB's table of readers; with more than it asks for, LMDB leaves the file as it is. */
    private static final String LOCK_FILE = "lock.mdb";

    private static final int LOCK_BYTES = READERS_MAX * 64 + 4096;

    private final Path folder;
    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> database;
    private final AtomicInteger references = new AtomicInteger(1);
    private final ArrayBlockingQueue<ReadView> idle = new ArrayBlockingQueue<>(IDLE_VIEWS_MAX);
    private volatile boolean isMapped = true;

    private Environment(Path folder, Env<ByteBuffer> env) {
        this.folder = folder;
        this.env = env;
        this.database = env.openDbi((byte[]) null);
    }

    /**
     * Opens an environment, making it when the folder holds none. What can be read in it is durable
     * when this returns, also what a process was about to commit when it was killed.
     *
     * @param mapBytes the most it can grow to; takes address space only
     * @throws LmdbException when it cannot be opened
     * @throws WaystationException ({@code RETRY}) when its folder or lock file cannot be made
     */
    public static Environment openForWriting(Path folder, long mapBytes) {
        try {
            Files.createDirectories(folder);
            allocateLockFile(folder.resolve(LOCK_FILE));
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.RETRY,
                    "Cannot create the directory " + folder + ": " + failed,
                    failed);
        }
        Environment opened = open(folder, mapBytes, EnvFlags.MDB_NOTLS);
        opened.env.sync(true);
        return opened;
    }

    /**
     * LMDB makes the file by its length only and writes to it through memory: on a full disk that
     * is the end of the process (SIGBUS). So all of it is written before.
     */
    private static void allocateLockFile(Path file) throws IOException {
        if (!Files.exists(file) || Files.size(file) < LOCK_BYTES) {
            Files.write(file, new byte[LOCK_BYTES]);
        }
    }

    /** Opens an environment that nobody writes any more. */
    public static Environment openForReading(Path folder, long mapBytes) {
        return open(
                folder, mapBytes, EnvFlags.MDB_NOTLS, EnvFlags.MDB_RDONLY_ENV, EnvFlags.MDB_NOLOCK);
    }

    private static Environment open(Path folder, long mapBytes, EnvFlags... flags) {
        checkWhole(folder.resolve(DATA_FILE));
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // The native library is looked up through the context loader at first use; in OSGi only
        // the loader of its bundle sees it.
        thread.setContextClassLoader(Env.class.getClassLoader());
        try {
            Env<ByteBuffer> env =
                    Env.create()
                            .setMapSize(mapBytes)
                            .setMaxReaders(READERS_MAX)
                            .open(folder.toFile(), flags);
            try {
                return new Environment(folder, env);
            } catch (LmdbException failed) {
                env.close();
                throw failed;
            }
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static void checkWhole(Path file) {
        try {
            if (Files.exists(file) && LmdbFile.isCut(file)) {
                throw new WaystationException(
                        Category.ERROR,
                        file
                                + " is damaged: truncated to "
                                + Files.size(file)
                                + " bytes. Nothing was changed. Restore the store from a snapshot"
                                + " or from another replica.");
            }
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot read " + file, failed);
        }
    }

    public Path folder() {
        return folder;
    }

    /**
     * A view of this moment; null when the environment is closed or about to be.
     *
     * @throws LmdbException when LMDB refuses, for instance with too many readers
     */
    public @Nullable ReadView tryRead() {
        if (!tryRetain()) {
            return null;
        }
        try {
            ReadView view = idle.poll();
            if (view == null) {
                return new ReadView(this, database, env.txnRead());
            }
            view.renew();
            return view;
        } catch (RuntimeException failed) {
            release();
            throw failed;
        }
    }

    /** Begins a change; waits for one that is under way. The owner must not retire meanwhile. */
    public WriteTxn write() {
        return new WriteTxn(folder, database, env.txnWrite());
    }

    /** Copies the environment as of one moment into an empty folder, while it is used. */
    public void copyTo(Path target) {
        if (!tryRetain()) {
            throw new WaystationException(Category.ERROR, "The store is closed");
        }
        try {
            env.copy(target.toFile());
        } finally {
            release();
        }
    }

    /** Ends the owner's use: the last view that is closed unmaps it. Once only. */
    public void retire() {
        release();
    }

    void giveBack(ReadView view) {
        view.reset();
        if (!idle.offer(view)) {
            view.free();
        }
        release();
    }

    private boolean tryRetain() {
        int count = references.get();
        while (count > 0) {
            if (references.compareAndSet(count, count + 1)) {
                return true;
            }
            count = references.get();
        }
        return false;
    }

    private void release() {
        if (references.decrementAndGet() == 0) {
            for (ReadView view = idle.poll(); view != null; view = idle.poll()) {
                view.free();
            }
            env.close();
            isMapped = false;
        }
    }

    /** False after the last view of a retired one was closed: its file may be cut. */
    public boolean isMapped() {
        return isMapped;
    }
}
