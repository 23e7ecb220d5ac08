package io.waystation.internal.store;

import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The storage of one replica: the log, the message indexes over its committed part, and the state
 * derived from that part. One process owns a store; opening it twice fails.
 *
 * <p>{@code apply}, {@code trim} and {@code reclaim} must be called on the group's executor; all
 * other methods are thread-safe.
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
     * Applies a committed frame by indexing its messages and updating the state table. The update
     * is atomic, both for readers and across crashes. Frames without a record must be applied too,
     * so that the applied frame indexes have no gaps.
     *
     * @param index the frame's index, which must be {@code appliedIndex + 1}
     * @param record the frame's batch record, or null if it has none
     * @param changes the changes to the state table, which are not retained after this returns.
     *     Keys that begin with a zero byte are reserved
     * @throws WaystationException {@code FATAL} if the store can no longer be written
     */
    void apply(long index, @Nullable BatchRecord record, StateChanges changes);

    /**
     * Returns the message index of a queue, creating it on first use. The same instance is returned
     * for as long as the store is open.
     */
    QueueIndex queue(long queue);

    /**
     * Returns an exclusive upper bound on the ids of a topic's queues that have ever had a message.
     * The default tests each of the 1,024 possible queues; a store should use its index.
     */
    int queueIdLimit(int topicNumber);

    /** Returns the interface for looking up messages by log position, key and time. */
    MessageFinder finder();

    StateTable state();

    /**
     * Trims the log, so that all records before the given position become unreadable and eligible
     * for deletion. This change becomes durable together with the frames that are applied next.
     */
    void trim(long position);

    /**
     * Raises the reclaim position and the first offsets of queues. Like {@link #trim}, this change
     * becomes durable together with the frame that is applied next. A value below the current one
     * has no effect.
     *
     * <p>A message below its queue's first offset is unreadable at once. Before the reclaim
     * position, the store may delete such messages, and every other kind of entry unless it is
     * {@linkplain #startReclaiming pinned}. The remaining entries keep their positions and offsets.
     * The {@linkplain #log log} offers only consecutive, unmodified frames, so its start may move
     * up to the reclaim position.
     *
     * @param position the reclaim position, which is capped at the applied position
     * @param firstOffsets the first offsets by queue, each of which is capped at its queue's next
     *     offset
     * @throws WaystationException ({@code FATAL}) if the store does not support reclaiming
     */
    void reclaim(long position, Map<Long, Long> firstOffsets);

    /**
     * Starts freeing the space before the {@linkplain #reclaim reclaim position} in the background.
     * Until this is called, the store rewrites nothing. Further calls have no effect. Does not
     * block.
     *
     * @param pinPrefixes the prefixes of the state keys that pin entries. Such a key consists of
     *     the prefix and the big-endian int64 position of an entry that is not a message. A key
     *     must not be added once the reclaim position has passed its entry
     * @param pinLists the rows that pin several entries. A pin may move to another such row in one
     *     frame
     */
    void startReclaiming(List<byte[]> pinPrefixes, List<PinLists> pinLists);

    /** Returns the reclaim position and the progress in freeing space. Does not block. */
    ReclaimStatus reclaimStatus();

    /**
     * Visits what remains of the records before the log's first frame, in log order, until the
     * visitor returns false. They hold all live entries, and may hold dead ones. Blocks. The store
     * must not be reclaiming.
     *
     * @param fromPosition records that end at or before it are skipped
     * @return the number of damaged parts that were skipped
     */
    long visitReclaimed(long fromPosition, Predicate<BatchRecord> visitor);

    StoreStatus status();

    /** Returns {@link StoreStatus#appliedPosition}, without measuring the store's files. */
    default long appliedPosition() {
        return status().appliedPosition();
    }

    /** Returns {@link StoreStatus#trimmedPosition}, without measuring the store's files. */
    default long trimmedPosition() {
        return status().trimmedPosition();
    }

    /**
     * Returns whether this store may be closed and reopened automatically after a failure. Returns
     * false after a failed fsync, because the operating system may then serve data that never
     * reached the device.
     */
    boolean isSafeToReopen();

    /**
     * Writes a consistent snapshot to a new directory while reads and writes continue. The
     * directory can be opened as a store. This method verifies all data first, and blocks until the
     * snapshot is durable.
     *
     * @throws StoreDamagedException if the store is corrupt
     */
    void snapshot(Path directory);

    /**
     * Makes the applied log available in a new directory for a {@link SnapshotAssembly}, with hard
     * links where possible. It verifies nothing, and omits the files that it cannot read. Blocks.
     */
    void linkLog(Path directory);

    /**
     * Writes a self-contained backup to an empty or new directory while reads and writes continue.
     * The backup shares no files with the store. Its manifest is written last, and the backup is
     * not valid without it. This method blocks until the backup is durable. Only one backup runs at
     * a time.
     *
     * @throws WaystationException ({@code ERROR}) if the directory is not empty, is full or is not
     *     writable; partial output is removed
     */
    BackupSummary backup(Path directory, BackupOrigin origin, BackupProgress progress);

    /**
     * Writes a backup that shares unchanged files with an earlier one instead of copying them.
     * Either backup can be deleted without affecting the other.
     *
     * @param base directory of an earlier backup of this store
     */
    BackupSummary backup(Path directory, Path base, BackupOrigin origin, BackupProgress progress);

    /**
     * Passes the files of a backup to a sink, without writing them to a directory first. Otherwise
     * behaves like {@link #backup(Path, BackupOrigin, BackupProgress)}.
     */
    BackupSink.Result backup(BackupSink sink, BackupOrigin origin, BackupProgress progress);

    /** Starts a scrub, which verifies the checksums of all data that is currently stored. */
    StoreScrub scrub();

    /**
     * Returns the corruption that any operation has found in this store. The finding persists
     * across restarts, until a complete {@linkplain #scrub scrub} finds no corruption. Does not
     * block.
     */
    Optional<StoreDamage> damage();

    /**
     * Cancels checksum verification, so that closing the store need not wait for it. Running and
     * future snapshots, backups and scrubs fail with {@code RETRY} instead of verifying more data.
     * Does not block.
     */
    void cancelVerification();

    /** Flushes and closes the store. */
    @Override
    void close();
}
