package io.waystation.spi.store;

import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;

/**
 * What one replica keeps of its group: the log, the messages indexed from its committed part, and
 * the state derived from that part. One process owns a store; opening it twice fails.
 *
 * <p>{@code apply} and {@code trim} are for the group's executor; everything else is thread-safe.
 *
 * <p>After opening, state and messages are complete up to {@link #appliedIndex}; the owner reads
 * the frames behind it from the log and applies those that its strategy calls committed.
 */
@ProviderType
public interface GroupStore extends AutoCloseable {

    MessageLog log();

    /** The index of the last frame whose effects state and messages hold. */
    long appliedIndex();

    /**
     * Takes a committed frame: indexes its messages and makes its changes of state, as one step for
     * readers and for what a crash can leave. Frames without a record are applied too, so that
     * indexes have no gaps.
     *
     * @param index {@code appliedIndex + 1}
     * @param record null for a frame without one
     * @param changes of the state; not kept by the store after this returns. Keys that begin with 0
     *     are the store's own
     * @throws WaystationException {@code FATAL} when the store can no longer be written
     */
    void apply(long index, @Nullable BatchRecord record, StateChanges changes);

    /**
     * The queue's index; made when it is first asked for. Stays the same object while the store is
     * open.
     */
    QueueIndex queue(long queue);

    /** The messages by place and by key. */
    MessageFinder finder();

    StateTable state();

    /**
     * Everything before the position may go, and can no longer be read. Durable with the next
     * applied frames.
     */
    void trim(long position);

    StoreStatus status();

    /**
     * Returns whether this store may be closed and opened again automatically after a failure. Not
     * after a failed fsync: the operating system may then serve data that never reached the device.
     */
    default boolean isSafeToReopen() {
        return true;
    }

    /**
     * Writes a copy of the store, as of one moment, into a folder that does not exist yet, while
     * reading and writing go on. A store opened on that folder continues from there. Blocks until
     * it is durable.
     */
    void snapshot(Path folder);

    /**
     * Writes a copy that stands for itself into a folder that is empty or does not exist, while
     * reading and writing go on: a snapshot whose files are linked to none of the store's, and a
     * manifest that says where it comes from and knows each file. The manifest comes last: without
     * it there is no backup. Blocks until all of it is durable; one at a time.
     *
     * @throws WaystationException ({@code ERROR}) when the folder holds something, has no room or
     *     cannot be written; what was written is removed then
     */
    BackupSummary backup(Path folder, BackupOrigin origin, BackupProgress progress);

    /**
     * Writes a backup that shares unchanged files with an earlier one instead of copying them.
     * Either backup can be deleted without affecting the other.
     *
     * @param base directory of an earlier backup of this store
     */
    default BackupSummary backup(
            Path folder, Path base, BackupOrigin origin, BackupProgress progress) {
        return backup(folder, origin, progress);
    }

    /** Starts a pass over the checksums of the data that is stored now. */
    default StoreScrub scrub() {
        return () -> StoreScrub.DONE;
    }

    /**
     * Writes what is still in memory and closes. What was durable is there when the store is opened
     * again.
     */
    @Override
    void close();
}
