package io.waystation.spi.store;

import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The storage of one replica: the log, the message indexes over its committed part, and the state
 * derived from that part. One process owns a store; opening it twice fails.
 *
 * <p>{@code apply} and {@code trim} must be called on the group's executor; all other methods are
 * thread-safe.
 *
 * <p>After opening, the state and indexes are complete up to {@link #appliedIndex}. The owner reads
 * the later frames from the log, and applies those that its strategy reports as committed.
 */
@ProviderType
public interface GroupStore extends AutoCloseable {

    MessageLog log();

    /**
     * Returns the index of the last frame that is reflected in the state and the message indexes.
     */
    long appliedIndex();

    /**
     * Applies a committed frame: indexes its messages and changes the state, atomically for readers
     * and across crashes. Frames without a record are applied too, so that indexes have no gaps.
     *
     * @param index {@code appliedIndex + 1}
     * @param record null for a frame without one
     * @param changes not retained after this returns. Keys that begin with 0 are reserved
     * @throws WaystationException {@code FATAL} if the store can no longer be written
     */
    void apply(long index, @Nullable BatchRecord record, StateChanges changes);

    /**
     * Returns a queue's index, creating it on first use. The instance is stable while the store is
     * open.
     */
    QueueIndex queue(long queue);

    /** Returns lookups by position, key and time. */
    MessageFinder finder();

    StateTable state();

    /**
     * Makes everything before a position unreadable and eligible for deletion. The trim becomes
     * durable together with the frames that are applied next.
     */
    void trim(long position);

    StoreStatus status();

    /**
     * Returns whether this store may be closed and reopened automatically after a failure. Returns
     * false after a failed fsync, because the operating system may then serve data that never
     * reached the device.
     */
    default boolean isSafeToReopen() {
        return true;
    }

    /**
     * Writes a consistent snapshot to a new directory while reads and writes continue. The
     * directory can be opened as a store. Verifies all data first, and blocks until it is durable.
     *
     * @throws StoreDamagedException if the store is damaged
     */
    void snapshot(Path directory);

    /**
     * Writes a self-contained backup to an empty or new directory while reads and writes continue.
     * It shares no files with the store, and is valid only once its manifest is written, which
     * happens last. Blocks until it is durable; only one backup runs at a time.
     *
     * @throws WaystationException ({@code ERROR}) if the directory is not empty, full or
     *     unwritable; partial output is removed
     */
    BackupSummary backup(Path directory, BackupOrigin origin, BackupProgress progress);

    /**
     * Writes a backup that shares unchanged files with an earlier one instead of copying them.
     * Either backup can be deleted without affecting the other.
     *
     * @param base directory of an earlier backup of this store
     */
    default BackupSummary backup(
            Path directory, Path base, BackupOrigin origin, BackupProgress progress) {
        return backup(directory, origin, progress);
    }

    /** Starts a scrub, which verifies the checksums of all data that is currently stored. */
    default StoreScrub scrub() {
        return () -> StoreScrub.DONE;
    }

    /**
     * Returns the damage that any operation has found. It is remembered across restarts, until a
     * complete {@linkplain #scrub scrub} finds none. Does not block.
     */
    default Optional<StoreDamage> damage() {
        return Optional.empty();
    }

    /**
     * Makes running and future snapshots, backups and scrubs fail with {@code RETRY} instead of
     * verifying more data, so that closing need not wait for them. Does not block.
     */
    default void cancelVerification() {
        // The default store verifies nothing, so there is nothing to cancel.
    }

    /** Flushes and closes the store. */
    @Override
    void close();
}
