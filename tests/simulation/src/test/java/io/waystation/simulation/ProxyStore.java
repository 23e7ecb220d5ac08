package io.waystation.simulation;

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

/** A store that delegates every call. Subclasses override individual methods to inject bugs. */
class ProxyStore implements GroupStore {
    protected final GroupStore real;

    ProxyStore(GroupStore real) {
        this.real = real;
    }

    @Override
    public MessageLog log() {
        return real.log();
    }

    @Override
    public long appliedIndex() {
        return real.appliedIndex();
    }

    @Override
    public void apply(long index, @Nullable BatchRecord record, StateChanges changes) {
        real.apply(index, record, changes);
    }

    @Override
    public QueueIndex queue(long queue) {
        return real.queue(queue);
    }

    @Override
    public int queueIdLimit(int topicNumber) {
        return real.queueIdLimit(topicNumber);
    }

    @Override
    public MessageFinder finder() {
        return real.finder();
    }

    @Override
    public StateTable state() {
        return real.state();
    }

    @Override
    public void trim(long position) {
        real.trim(position);
    }

    @Override
    public void reclaim(long position, Map<Long, Long> firstOffsets) {
        real.reclaim(position, firstOffsets);
    }

    @Override
    public ReclaimStatus reclaimStatus() {
        return real.reclaimStatus();
    }

    @Override
    public StoreStatus status() {
        return real.status();
    }

    @Override
    public void snapshot(Path directory) {
        real.snapshot(directory);
    }

    @Override
    public BackupSummary backup(Path directory, BackupOrigin origin, BackupProgress progress) {
        return real.backup(directory, origin, progress);
    }

    @Override
    public void close() {
        real.close();
    }

    @Override
    public void startReclaiming(List<byte[]> pinPrefixes, List<PinLists> pinLists) {
        real.startReclaiming(pinPrefixes, pinLists);
    }

    @Override
    public long visitReclaimed(long fromPosition, Predicate<BatchRecord> visitor) {
        return real.visitReclaimed(fromPosition, visitor);
    }

    @Override
    public boolean isSafeToReopen() {
        return real.isSafeToReopen();
    }

    @Override
    public void linkLog(Path directory) {
        real.linkLog(directory);
    }

    @Override
    public BackupSummary backup(
            Path directory, Path base, BackupOrigin origin, BackupProgress progress) {
        return real.backup(directory, base, origin, progress);
    }

    @Override
    public BackupSink.Result backup(BackupSink sink, BackupOrigin origin, BackupProgress progress) {
        return real.backup(sink, origin, progress);
    }

    @Override
    public StoreScrub scrub() {
        return real.scrub();
    }

    @Override
    public Optional<StoreDamage> damage() {
        return real.damage();
    }

    @Override
    public void cancelVerification() {
        real.cancelVerification();
    }
}
