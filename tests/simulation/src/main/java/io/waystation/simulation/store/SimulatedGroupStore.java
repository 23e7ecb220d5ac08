package io.waystation.simulation.store;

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
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** A store on a simulated disk, valid until it crashes or is closed. Not thread-safe. */
public final class SimulatedGroupStore implements GroupStore {
    private final SimulatedDisk disk;
    private final DiskBehaviour behaviour;
    private final StoreObserver observer;
    private final BiConsumer<Path, SimulatedDisk> snapshots;
    private final SimulatedMessageLog log;
    private final Map<Long, QueueIndex> queues = new HashMap<>();
    private boolean isClosed;

    SimulatedGroupStore(
            SimulatedDisk disk,
            DiskBehaviour behaviour,
            StoreObserver observer,
            BiConsumer<Path, SimulatedDisk> snapshots) {
        this.disk = disk;
        this.behaviour = behaviour;
        this.observer = observer;
        this.snapshots = snapshots;
        this.log = new SimulatedMessageLog(disk, behaviour);
    }

    @Override
    public MessageLog log() {
        return log;
    }

    @Override
    public long appliedIndex() {
        return disk.tables.appliedIndex;
    }

    @Override
    public void apply(long index, @Nullable BatchRecord record, StateChanges changes) {
        checkOpen();
        observer.applying(index, record);
        Tables tables = disk.tables;
        Check.that(index == tables.appliedIndex + 1, "%s after %s", index, tables.appliedIndex);
        checkIsLogged(index, record);
        if (record != null) {
            Check.that(
                    record.storeTimeMs() >= tables.lastStoreTimeMs,
                    "store time %s after %s",
                    record.storeTimeMs(),
                    tables.lastStoreTimeMs);
        }
        tables.apply(record, changes);
        if (behaviour.checkpoints()) {
            tables.checkpoint(Math.min(index, disk.durableIndex));
        }
    }

    /**
     * Checks that the applied record matches the log, because a restart would otherwise rebuild a
     * different state.
     */
    private void checkIsLogged(long index, @Nullable BatchRecord record) {
        Check.that(index <= disk.lastIndex(), "%s applied, %s logged", index, disk.lastIndex());
        StoredFrame frame = disk.frame(index);
        boolean isSame =
                frame.kind() == FrameKind.RECORD
                        ? record != null && record.bytes().equals(ByteBuffer.wrap(frame.payload()))
                        : record == null;
        Check.that(isSame, "what is applied at %s is not what the log has there", index);
    }

    @Override
    public QueueIndex queue(long queue) {
        return queues.computeIfAbsent(
                queue, number -> new SimulatedQueueIndex(disk.tables, number, behaviour));
    }

    @Override
    public int queueIdLimit(int topicNumber) {
        return disk.tables.queues.keySet().stream()
                .filter(queue -> queue >>> Integer.SIZE == topicNumber)
                .mapToInt(queue -> queue.intValue() + 1)
                .max()
                .orElse(0);
    }

    @Override
    public MessageFinder finder() {
        return new SimulatedFinder(disk.tables);
    }

    @Override
    public StateTable state() {
        return new SimulatedStateTable(disk.tables);
    }

    @Override
    public void trim(long position) {
        checkOpen();
        long possible = Math.min(position, disk.tables.appliedPosition);
        disk.tables.trimmedPosition = Math.max(disk.tables.trimmedPosition, possible);
    }

    @Override
    public void reclaim(long position, Map<Long, Long> firstOffsets) {
        checkOpen();
        Tables tables = disk.tables;
        Map<Long, Long> offsets = new HashMap<>(tables.reclaimed.firstOffsets());
        firstOffsets.forEach((queue, offset) ->
                offsets.merge(queue, Math.min(offset, queue(queue).nextOffset()), Math::max));
        long capped = Math.min(position, tables.appliedPosition);
        tables.reclaimed =
                new Tables.Reclaimed(Math.max(tables.reclaimed.position(), capped), offsets);
    }

    @Override
    public ReclaimStatus reclaimStatus() {
        return ReclaimStatus.idleAt(disk.tables.reclaimed.position());
    }

    @Override
    public StoreStatus status() {
        Tables tables = disk.tables;
        return new StoreStatus(
                disk.nextPosition,
                tables.appliedPosition,
                tables.appliedPosition,
                tables.trimmedPosition,
                0,
                disk.nextPosition,
                0,
                false);
    }

    @Override
    public void snapshot(Path directory) {
        checkOpen();
        snapshots.accept(directory, disk.snapshot());
    }

    @Override
    public BackupSummary backup(Path directory, BackupOrigin origin, BackupProgress progress) {
        throw new UnsupportedOperationException("a simulated store has no files to back up");
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            log.close();
            disk.durableIndex = disk.lastIndex();
            disk.tables.checkpoint(disk.tables.appliedIndex);
            disk.isOpen = false;
        }
    }

    @Override
    public void startReclaiming(List<byte[]> pinPrefixes, List<PinLists> pinLists) {}

    @Override
    public long visitReclaimed(long fromPosition, Predicate<BatchRecord> visitor) {
        return 0;
    }

    @Override
    public boolean isSafeToReopen() {
        return true;
    }

    @Override
    public void linkLog(Path directory) {}

    @Override
    public BackupSummary backup(
            Path directory, Path base, BackupOrigin origin, BackupProgress progress) {
        return backup(directory, origin, progress);
    }

    @Override
    public BackupSink.Result backup(BackupSink sink, BackupOrigin origin, BackupProgress progress) {
        throw new UnsupportedOperationException("a simulated store has no files to back up");
    }

    @Override
    public StoreScrub scrub() {
        return () -> StoreScrub.DONE;
    }

    @Override
    public Optional<StoreDamage> damage() {
        return Optional.empty();
    }

    @Override
    public void cancelVerification() {}

    /** Closes the store without flushing, as a crash does. */
    void abandon() {
        isClosed = true;
        log.close();
    }

    private void checkOpen() {
        Check.that(!isClosed, "the store is closed");
    }
}
