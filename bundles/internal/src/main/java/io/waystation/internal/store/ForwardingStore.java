package io.waystation.internal.store;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Passes every call on to another store. A subclass overrides what it changes. */
public abstract class ForwardingStore implements GroupStore {
    private final GroupStore stored;

    protected ForwardingStore(GroupStore stored) {
        this.stored = stored;
    }

    @Override
    public QueueIndex queue(long queue) {
        return stored.queue(queue);
    }

    @Override
    public MessageFinder finder() {
        return stored.finder();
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
