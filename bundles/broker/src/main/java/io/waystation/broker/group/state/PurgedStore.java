package io.waystation.broker.group.state;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSink;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.PinLists;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.ReclaimStatus;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.store.StoreScrub;
import io.waystation.internal.store.StoreStatus;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A store without the messages of the purges that can still be undone. The group's features all
 * read through it, so they treat such a purge like a permanent one.
 */
public record PurgedStore(GroupStore stored, DeletionState deletions) implements GroupStore {

    @Override
    public QueueIndex queue(long queue) {
        long end = deletions.purgedBefore(queue);
        return end == 0 ? stored.queue(queue) : new PurgedQueue(stored.queue(queue), end);
    }

    @Override
    public MessageFinder finder() {
        return new PurgedFinder(stored.finder(), deletions);
    }

    @Override
    public MessageLog log() {
        return stored.log();
    }

    @Override
    public long appliedIndex() {
        return stored.appliedIndex();
    }

    @Override
    public void apply(long index, @Nullable BatchRecord record, StateChanges changes) {
        stored.apply(index, record, changes);
    }

    @Override
    public int queueIdLimit(int topicNumber) {
        return stored.queueIdLimit(topicNumber);
    }

    @Override
    public StateTable state() {
        return stored.state();
    }

    @Override
    public void trim(long position) {
        stored.trim(position);
    }

    @Override
    public void reclaim(long position, Map<Long, Long> firstOffsets) {
        stored.reclaim(position, firstOffsets);
    }

    @Override
    public void startReclaiming(List<byte[]> pinPrefixes, List<PinLists> pinLists) {
        stored.startReclaiming(pinPrefixes, pinLists);
    }

    @Override
    public ReclaimStatus reclaimStatus() {
        return stored.reclaimStatus();
    }

    @Override
    public long visitReclaimed(long fromPosition, Predicate<BatchRecord> visitor) {
        return stored.visitReclaimed(fromPosition, visitor);
    }

    @Override
    public StoreStatus status() {
        return stored.status();
    }

    @Override
    public long appliedPosition() {
        return stored.appliedPosition();
    }

    @Override
    public long trimmedPosition() {
        return stored.trimmedPosition();
    }

    @Override
    public boolean isSafeToReopen() {
        return stored.isSafeToReopen();
    }

    @Override
    public void snapshot(Path directory) {
        stored.snapshot(directory);
    }

    @Override
    public void linkLog(Path directory) {
        stored.linkLog(directory);
    }

    @Override
    public BackupSummary backup(Path directory, BackupOrigin origin, BackupProgress progress) {
        return stored.backup(directory, origin, progress);
    }

    @Override
    public BackupSummary backup(
            Path directory, Path base, BackupOrigin origin, BackupProgress progress) {
        return stored.backup(directory, base, origin, progress);
    }

    @Override
    public BackupSink.Result backup(BackupSink sink, BackupOrigin origin, BackupProgress progress) {
        return stored.backup(sink, origin, progress);
    }

    @Override
    public StoreScrub scrub() {
        return stored.scrub();
    }

    @Override
    public Optional<StoreDamage> damage() {
        return stored.damage();
    }

    @Override
    public void cancelVerification() {
        stored.cancelVerification();
    }

    @Override
    public void close() {
        stored.close();
    }
}
