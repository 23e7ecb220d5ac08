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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /** How long a reopening waits for readers. */
    private static final long READERS_TIMEOUT_S = 10;

    private final PageGuard guard;
    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> database;
    private final AtomicInteger references = new AtomicInteger(1);
    private final ArrayBlockingQueue<ReadView> idle = new ArrayBlockingQueue<>(IDLE_VIEWS_MAX);
    private final AtomicBoolean isRetired = new AtomicBoolean();
    private final CountDownLatch unmapped = new CountDownLatch(1);

    private Environment(PageGuard guard, Env<ByteBuffer> env) {
        this.guard = guard;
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
    public static Environment openForWriting(PageGuard guard, long mapBytes) {
        Path folder = guard.directory();
        try {
            Files.createDirectories(folder);
            allocateLockFile(folder.resolve(LOCK_FILE));
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.RETRY,
                    "Cannot create the directory " + folder + ": " + failed,
                    failed);
        }
        if (folder.resolve(DATA_FILE).toFile().length() > 0) {
            guard.checkBeforeOpen(false);
        }
        Environment opened = open(guard, mapBytes, EnvFlags.MDB_NOTLS);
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
    public static Environment openForReading(PageGuard guard, long mapBytes) {
        guard.checkBeforeOpen(true);
        return open(
                guard, mapBytes, EnvFlags.MDB_NOTLS, EnvFlags.MDB_RDONLY_ENV, EnvFlags.MDB_NOLOCK);
    }

    private static Environment open(PageGuard guard, long mapBytes, EnvFlags... flags) {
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
                            .open(guard.directory().toFile(), flags);
            try {
                return new Environment(guard, env);
            } catch (LmdbException failed) {
                env.close();
                throw failed;
            }
        } catch (LmdbException failed) {
            throw Failures.isDamage(failed)
                    ? guard.damaged(String.valueOf(failed.getMessage()))
                    : failed;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    PageGuard guard() {
        return guard;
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
        guard.requireIntact();
        return new WriteTxn(guard, database, env.txnWrite());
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

    /** Ends the owner's use: the last view that is closed unmaps it. Idempotent. */
    public void retire() {
        if (isRetired.compareAndSet(false, true)) {
            release();
        }
    }

    /**
     * Retires this environment and waits until it is closed. LMDB forbids opening a file twice in
     * one process: closing either handle would drop the locks of both.
     *
     * @throws WaystationException ({@code FATAL}) if a reader does not finish in time
     */
    public void closeForReopening() {
        retire();
        try {
            if (unmapped.await(READERS_TIMEOUT_S, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new WaystationException(
                Category.FATAL, "Cannot reopen " + guard.directory() + ": a read is still running");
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
            unmapped.countDown();
        }
    }

    /** False after the last view of a retired one was closed: its file may be cut. */
    public boolean isMapped() {
        return unmapped.getCount() > 0;
    }
}
