package io.waystation.store.lmdb.env;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the damage that any operation finds in one store, and decides which files are checked
 * before LMDB uses them. Thread-safe.
 *
 * <p>Two marker files in the store's directory persist across restarts: {@code damaged} describes
 * the first damage found, and {@code in-use} exists while the store is open. Earlier releases
 * ignore both.
 */
public final class StoreHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);
    private static final String DAMAGED = "damaged";
    private static final String IN_USE = "in-use";

    /**
     * The total number of B-tree pages that may be checked as a precaution when files are opened,
     * even after a clean shutdown. The limit keeps these checks from delaying the first reads for
     * long.
     */
    private static final long ROUTINE_PAGES_MAX = 4096;

    /** The store's directory, or null for a snapshot or backup, to which no markers are written. */
    private final @Nullable Path directory;

    private final boolean mayHaveAborted;
    private final AtomicLong routinePagesLeft = new AtomicLong(ROUTINE_PAGES_MAX);
    private volatile @Nullable StoreDamage damage;
    private long failedReads;
    private boolean isClosed;

    private StoreHealth(@Nullable Path directory, boolean mayHaveAborted) {
        this.directory = directory;
        this.mayHaveAborted = mayHaveAborted;
    }

    /**
     * Returns an instance for files that belong to no open store. Such files are always checked in
     * full.
     */
    public static StoreHealth ofCopy() {
        return new StoreHealth(null, true);
    }

    /** Reads the markers of a locked store, and marks it as in use. */
    public static StoreHealth open(Path directory) {
        StoreHealth health = new StoreHealth(directory, Files.exists(directory.resolve(IN_USE)));
        Path marker = directory.resolve(DAMAGED);
        if (Files.exists(marker)) {
            health.damage = new StoreDamage(read(marker), 0);
        }
        try {
            // The marker needs no fsync, because it only has to survive a process crash, not a
            // power failure.
            Files.write(directory.resolve(IN_USE), new byte[0]);
        } catch (IOException e) {
            LOG.warn("Cannot create {}: {}", directory.resolve(IN_USE), e.toString());
        }
        return health;
    }

    private static String read(Path marker) {
        try {
            return new String(Files.readAllBytes(marker), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return marker + " cannot be read: " + e;
        }
    }

    /** Returns whether every page must be checked before LMDB uses it. */
    boolean isSuspect() {
        return mayHaveAborted || damage != null;
    }

    /**
     * Returns whether a file with the given number of B-tree pages should be checked in full when
     * it is opened. If so, its pages are deducted from the remaining budget. Files of a snapshot or
     * backup are always checked.
     */
    public boolean takeRoutinePages(long pages) {
        return directory == null
                || routinePagesLeft.getAndUpdate(left -> left < pages ? left : left - pages)
                        >= pages;
    }

    public Optional<StoreDamage> damage() {
        return Optional.ofNullable(damage);
    }

    /** Records that a read found damaged data, and returns the exception to throw. */
    public StoreDamagedException damaged(String problem) {
        return record(new StoreDamagedException(Category.ERROR, problem));
    }

    /** Records damage and returns the given exception. Only the first damage is written to disk. */
    public synchronized StoreDamagedException record(StoreDamagedException found) {
        // Ignore errors after close: a read that races with closing fails just like a read of a
        // missing file.
        if (isClosed || directory == null) {
            return found;
        }
        StoreDamage before = damage;
        String problem = before == null ? String.valueOf(found.getMessage()) : before.problem();
        damage = new StoreDamage(problem, ++failedReads);
        if (before == null) {
            LOG.error("The store in {} is damaged: {}", directory, problem);
            try {
                DurableFiles.replace(directory.resolve(DAMAGED), problem);
            } catch (IOException e) {
                LOG.error("Cannot record the damage in {}: {}", directory, e.toString());
            }
        }
        return found;
    }

    /**
     * Clears the recorded damage after a complete verification, unless more damage was found in the
     * meantime.
     */
    public synchronized void verified(StoreDamage knownAtStart) {
        if (directory != null && !isClosed && knownAtStart.equals(damage)) {
            try {
                DurableFiles.delete(directory.resolve(DAMAGED));
            } catch (IOException e) {
                throw new WaystationException(
                        Category.RETRY, "Cannot delete " + directory.resolve(DAMAGED), e);
            }
            damage = null;
            LOG.info("The store in {} is no longer damaged", directory);
        }
    }

    /** Stops recording and removes the in-use marker. */
    public synchronized void close() {
        isClosed = true;
        try {
            if (directory != null) {
                Files.deleteIfExists(directory.resolve(IN_USE));
            }
        } catch (IOException e) {
            LOG.warn("Cannot delete {} in {}: {}", IN_USE, directory, e.toString());
        }
    }
}
