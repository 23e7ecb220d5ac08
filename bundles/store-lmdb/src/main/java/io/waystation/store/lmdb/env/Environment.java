package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * An LMDB environment with one unnamed database, opened with LMDB's default, durable flags. It is
 * reference-counted: it is unmapped only after its owner has {@linkplain #retire retired} it and
 * its last view is closed. It is therefore never unmapped during a read. Thread-safe; only one
 * write transaction runs at a time.
 */
public final class Environment {
    /** The name of the data file in an environment's directory. */
    public static final String DATA_FILE = "data.mdb";

    private static final int READERS_MAX = 1024;
    private static final int IDLE_VIEWS_MAX = 16;

    /**
     * The file that holds LMDB's reader table. LMDB does not resize it if it is larger than
     * required.
     */
    private static final String LOCK_FILE = "lock.mdb";

    private static final int LOCK_BYTES = READERS_MAX * 64 + 4096;

    /**
     * How long to wait for open read transactions to finish before the environment is closed and
     * reopened.
     */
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
        this.database = env.dbiBuilder().unnamed().defaultComparator().open();
    }

    /**
     * Opens an environment for writing, creating it if necessary. All its content is durable on
     * return, including a commit that a killed process had not yet fsynced.
     *
     * @param mapBytes the maximum size, which reserves only address space
     * @throws LmdbException if the environment cannot be opened
     * @throws WaystationException ({@code RETRY}) if its directory or lock file cannot be created
     */
    public static Environment openForWriting(PageGuard guard, long mapBytes) {
        Path directory = guard.directory();
        try {
            Files.createDirectories(directory);
            allocateLockFile(directory.resolve(LOCK_FILE));
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.RETRY,
                    "Cannot create the directory " + directory + ": " + failed,
                    failed);
        }
        if (directory.resolve(DATA_FILE).toFile().length() > 0) {
            guard.checkBeforeOpen(false);
        }
        Environment opened = open(guard, mapBytes, EnvFlags.MDB_NOTLS);
        opened.env.sync(true);
        return opened;
    }

    /**
     * Writes the lock file in full. LMDB would create it as a sparse file and write to it through a
     * memory mapping, which kills the process with SIGBUS on a full disk.
     */
    private static void allocateLockFile(Path file) throws IOException {
        if (!Files.exists(file) || Files.size(file) < LOCK_BYTES) {
            Files.write(file, new byte[LOCK_BYTES]);
        }
    }

    /**
     * Deletes the lock file of an environment that will never be written again. It can be larger
     * than the data.
     */
    public static void deleteLockFile(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(LOCK_FILE));
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.RETRY, "Cannot delete the lock file in " + directory, failed);
        }
    }

    /** Opens an environment that is no longer written, read-only and without locking. */
    public static Environment openForReading(PageGuard guard, long mapBytes) {
        guard.checkBeforeOpen(true);
        return open(
                guard, mapBytes, EnvFlags.MDB_NOTLS, EnvFlags.MDB_RDONLY_ENV, EnvFlags.MDB_NOLOCK);
    }

    private static Environment open(PageGuard guard, long mapBytes, EnvFlags... flags) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // LMDB's Java binding loads its native library through the context class loader on first
        // use. In OSGi, only the class loader of the binding's own bundle can find that library.
        thread.setContextClassLoader(Env.class.getClassLoader());
        try {
            Env<ByteBuffer> env =
                    Env.builder()
                            .mapSize(mapBytes)
                            .maxReaders(READERS_MAX)
                            .flags(flags)
                            .open(guard.directory());
            try {
                return new Environment(guard, env);
            } catch (LmdbException failed) {
                env.close();
                throw failed;
            }
        } catch (LmdbException failed) {
            throw LmdbErrors.isDamage(failed)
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
     * Starts a read transaction. Returns null if the environment is closed or closing.
     *
     * @throws WaystationException ({@code RETRY}) if LMDB cannot start the transaction, for example
     *     because there are too many readers, or the environment must be reopened
     */
    public @Nullable ReadView tryRead() {
        if (!tryRetain()) {
            return null;
        }
        ReadView pooled = idle.poll();
        try {
            if (pooled == null) {
                return viewOf(env.txnRead(), txn -> new ReadView(this, database, txn));
            }
            pooled.renew();
            return pooled;
        } catch (RuntimeException | Error failed) {
            if (pooled != null) {
                pooled.free();
            }
            release();
            if (failed instanceof LmdbException) {
                throw new WaystationException(
                        Category.RETRY,
                        "Cannot read " + guard.directory() + ": " + failed.getMessage(),
                        failed);
            }
            throw failed;
        }
    }

    /** Returns whether the environment is open for writing, and no failed write has disabled it. */
    public boolean isWritable() {
        try (ReadView view = tryRead()) {
            return view != null && !env.isReadOnly();
        } catch (WaystationException failed) {
            return !LmdbErrors.mustReopen(failed);
        }
    }

    /** Ends the transaction if that fails, because an environment with an open one cannot close. */
    private static <V extends View> V viewOf(
            Txn<ByteBuffer> txn, Function<Txn<ByteBuffer>, V> view) {
        try {
            return view.apply(txn);
        } catch (RuntimeException | Error failed) {
            txn.close();
            throw failed;
        }
    }

    /**
     * Starts a write transaction, after waiting for any current one to end. The owner must not
     * retire the environment until the transaction is closed.
     */
    public WriteTxn write() {
        guard.requireIntact();
        return viewOf(env.txnWrite(), txn -> new WriteTxn(guard, database, txn));
    }

    /**
     * Writes a consistent copy of the environment into an empty directory. Other threads may keep
     * using the environment.
     */
    public void copyTo(Path target) {
        if (!tryRetain()) {
            throw new WaystationException(Category.ERROR, "The store is closed");
        }
        try {
            env.copy(target);
        } finally {
            release();
        }
    }

    /**
     * Releases the owner's reference. The environment is unmapped when its last view is closed.
     * Idempotent.
     */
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

    void returnToPool(ReadView view) {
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

    /**
     * Returns whether the file is still mapped. Once a retired environment's last view is closed,
     * this is false and the file may be truncated.
     */
    public boolean isMapped() {
        return unmapped.getCount() > 0;
    }
}
