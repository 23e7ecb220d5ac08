package io.waystation.store.lmdb;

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
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.internal.store.StoreStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.BackupBase;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.index.FirstOffsets;
import io.waystation.store.lmdb.index.LogGaps;
import io.waystation.store.lmdb.index.StoreProgress;
import io.waystation.store.lmdb.journal.ChannelFiles;
import io.waystation.store.lmdb.journal.Journal;
import io.waystation.store.lmdb.journal.JournalSettings;
import io.waystation.store.lmdb.reclaim.Reclaimer;
import io.waystation.store.lmdb.segment.ReclaimedRecords;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.size.QueueSizes;
import io.waystation.store.lmdb.state.LmdbStateTable;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;
import io.waystation.store.lmdb.tail.Tail;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The store of one broker group. It combines a write-ahead journal, an in-memory cache of the log's
 * tail, LMDB log segments and the key-value state. It runs three threads: one flushes applied
 * frames to LMDB, one preallocates journal files and fsyncs them in {@code async} mode, and one
 * seals and deletes segments. A fourth rewrites segments, once there is a reclaim position.
 */
final class LmdbGroupStore implements GroupStore {
    private static final Logger log = LoggerFactory.getLogger(LmdbGroupStore.class);

    /** Opens a journal on the real file system. */
    static final JournalOpener JOURNAL_ON_DISK =
            (directory, sizes, background) ->
                    Journal.open(directory, new ChannelFiles(), sizes, background);

    private static final String SEGMENTS = "segments";
    private static final String JOURNAL = "journal";

    private static final int BLOCK_BYTES = 1 << 20;
    private static final long THREAD_IDLE_S = 10;
    private static final long CLOSE_TIMEOUT_S = 60;

    private final Path directory;
    private final DirectoryLock lock;
    private final StateEnvironment stateEnvironment;
    private final LmdbStateTable state;
    private final LogSources sources;
    private final QueueTable queues = new QueueTable();
    private final Map<Integer, Integer> queueIdLimits = new ConcurrentHashMap<>();
    private final QueueSizes sizes;
    private final Indexer indexer;
    private final WriteThrottle throttle;
    private final LmdbMessageLog messageLog;
    private final LmdbMessageFinder finder;
    private final SegmentMaintenance maintenance;
    private final Flusher flusher;
    private final Reclaimer reclaimer;
    private final Thread flushThread;
    private final ScheduledThreadPoolExecutor journalExecutor;
    private final ScheduledThreadPoolExecutor maintenanceExecutor;
    private final CopyVerifier copyVerifier = new CopyVerifier(this, System::nanoTime);
    private final StoreBackups backups;
    private volatile boolean isVerificationCancelled;
    private boolean isClosed;

    private LmdbGroupStore(
            GroupName group,
            Path directory,
            DirectoryLock lock,
            StoreSettings settings,
            JournalOpener journalOpener,
            Deque<Runnable> cleanups) {
        this.directory = directory;
        this.lock = lock;
        StoreHealth health = StoreHealth.open(directory);
        cleanups.push(health::close);
        this.stateEnvironment =
                StateEnvironment.open(directory.resolve("state"), settings.stateBytesMax(), health);
        cleanups.push(stateEnvironment::close);
        this.journalExecutor = executor("store-" + group + "-journal");
        this.maintenanceExecutor = executor("store-" + group + "-segments");
        cleanups.push(journalExecutor::shutdown);
        cleanups.push(maintenanceExecutor::shutdown);
        StateMeta meta = stateEnvironment.meta();
        if (meta.isResetPending()) {
            Directories.delete(directory.resolve(SEGMENTS));
            stateEnvironment.reset(meta);
        }
        long segmentBytes = settings.segmentBytesIn(directory);
        Segments segments =
                new Segments(
                        directory.resolve(SEGMENTS),
                        segmentBytes,
                        stateEnvironment.segments(),
                        meta.end(),
                        health);
        cleanups.push(segments::close);
        checkComplete(meta, segments, health);
        Journal journal =
                journalOpener.open(directory.resolve(JOURNAL), settings.journal(), journalExecutor);
        cleanups.push(journal::abandon);
        StoreProgress progress =
                new StoreProgress(
                        meta.end().index(), meta.end().position(), meta.trimmedPosition());
        progress.reclaim(meta.reclaimPosition());
        this.state = new LmdbStateTable(stateEnvironment);
        LogGaps gaps = LogGaps.of(state);
        this.sources =
                new LogSources(
                        new Tail(settings.tailBytes(), BLOCK_BYTES),
                        segments,
                        journal,
                        progress,
                        gaps,
                        health);
        cleanups.push(sources.tail()::close);
        this.sizes =
                new QueueSizes(
                        directory,
                        meta.end().position(),
                        stateEnvironment::queues,
                        this::queue,
                        maintenanceExecutor);
        this.indexer =
                new Indexer(
                        progress, gaps, state, queues, this::newQueue, FlushPolicy.of(settings));
        this.throttle = new WriteThrottle(sources, settings.tailBytes(), settings.lmdbBytes());
        this.messageLog = new LmdbMessageLog(sources, throttle, settings.flush(), this::reset);
        this.finder = new LmdbMessageFinder(sources, indexer);
        this.maintenance = new SegmentMaintenance(directory, segments, maintenanceExecutor);
        this.reclaimer =
                new Reclaimer(
                        "store-" + group + "-reclaim",
                        new Reclaimer.Store(
                                segments,
                                stateEnvironment,
                                this::replace,
                                maintenance::dueOperations,
                                segmentBytes,
                                settings.headroomBytes(segmentBytes),
                                settings.lmdbIntervalMs()));
        this.flusher =
                new Flusher(
                        sources,
                        indexer,
                        stateEnvironment,
                        messageLog,
                        throttle,
                        maintenance,
                        reclaimer,
                        settings.lmdbIntervalMs());
        this.backups = new StoreBackups(directory, messageLog, this::scrub, this::writeSnapshot);
        this.flushThread = new Thread(flusher, "store-" + group + "-lmdb");
        if (meta.isResetPending()) {
            journal.reset(meta.end().index() + 1, meta.end().position());
            sizes.reset(meta.end().position());
            stateEnvironment.writeMeta(new StateMeta(meta.end(), meta.trimmedPosition(), false));
        }
        messageLog.recover(segments.end());
        Snapshot.clearMarker(directory);
        backups.removeLeftover();
        maintenance.sealLater();
        start(settings);
    }

    /**
     * Checks that the key-value state, the log segments and the journal are consistent. Fails if
     * one of them lacks data that the others depend on.
     */
    private void checkComplete(StateMeta state, Segments segments, StoreHealth health) {
        long stored = segments.end().index();
        Segment first = segments.firstConsecutive();
        if (stored < state.end().index()) {
            throw health.damaged(
                    "The segments in "
                            + directory
                            + " end at frame "
                            + stored
                            + ", before the state");
        }
        if (first != null && first.row().firstIndex() > state.end().index() + 1) {
            throw health.damaged(
                    directory.resolve("state") + " is missing or older than the first segment");
        }
        Path journal = directory.resolve(JOURNAL);
        if (stored > 0 && Directories.list(journal).isEmpty() && !Snapshot.isIn(directory)) {
            throw health.damaged(journal + " is missing, and with it the newest messages");
        }
    }

    static LmdbGroupStore open(GroupName group, Path directory, StoreSettings settings) {
        return open(group, directory, settings, JOURNAL_ON_DISK);
    }

    /** Opens a store's journal. Tests substitute their own implementation. */
    @FunctionalInterface
    interface JournalOpener {
        Journal open(Path directory, JournalSettings settings, Executor background);
    }

    static LmdbGroupStore open(
            GroupName group, Path directory, StoreSettings settings, JournalOpener journalOpener) {
        Backup.checkRestored(directory);
        DirectoryLock lock = DirectoryLock.acquire(directory);
        // The caller retries a failed open in the same process, so a failure must not leak
        // resources.
        Deque<Runnable> cleanups = new ArrayDeque<>();
        cleanups.push(lock::close);
        try {
            return new LmdbGroupStore(group, directory, lock, settings, journalOpener, cleanups);
        } catch (RuntimeException failed) {
            cleanups.forEach(Runnable::run);
            throw failed instanceof StoreDamagedException
                    ? new StoreDamagedException(Category.FATAL, String.valueOf(failed.getMessage()))
                    : failed;
        }
    }

    /** Creates an executor whose thread ends while it has no tasks. */
    private static ScheduledThreadPoolExecutor executor(String name) {
        var executor =
                new ScheduledThreadPoolExecutor(
                        1,
                        task -> {
                            Thread thread = new Thread(task, name);
                            thread.setDaemon(true);
                            return thread;
                        });
        executor.setKeepAliveTime(THREAD_IDLE_S, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    private void start(StoreSettings settings) {
        if (settings.flush() == FlushMode.ASYNC) {
            int interval = settings.flushIntervalMs();
            Future<?> _ =
                    journalExecutor.scheduleWithFixedDelay(
                            this::forceLogged, interval, interval, TimeUnit.MILLISECONDS);
        }
        flushThread.setDaemon(true);
        flushThread.start();
    }

    private void forceLogged() {
        try {
            sources.journal().force();
        } catch (WaystationException failed) {
            // The journal is now marked as failed, so the next append reports the error to its
            // caller.
            log.error("Store in {}: failed to fsync the journal", directory, failed);
        }
    }

    LogSources sources() {
        return sources;
    }

    private LmdbQueueIndex newQueue(long queue) {
        int topic = (int) (queue >>> Integer.SIZE);
        queueIdLimits.merge(topic, Math.max(queueIdLimit(topic), (int) queue + 1), Math::max);
        long firstOffset = FirstOffsets.decode(state.get(FirstOffsets.key(queue)));
        long nextOffset = stateEnvironment.nextOffset(queue);
        return new LmdbQueueIndex(
                queue, firstOffset, nextOffset, sources, sizes.open(queue, nextOffset));
    }

    @Override
    public MessageLog log() {
        return messageLog;
    }

    @Override
    public long appliedIndex() {
        return sources.progress().appliedIndex();
    }

    @Override
    public void apply(long index, @Nullable BatchRecord record, StateChanges changes) {
        flusher.checkUsable();
        if (indexer.apply(index, record, changes)) {
            flusher.wake();
        }
        sizes.applied(sources.progress().appliedPosition());
    }

    @Override
    public QueueIndex queue(long queue) {
        return queues.getOrCreate(queue, this::newQueue);
    }

    @Override
    public int queueIdLimit(int topicNumber) {
        Integer known = queueIdLimits.get(topicNumber);
        return known != null
                ? known
                : queueIdLimits.merge(
                        topicNumber, stateEnvironment.queueIdLimit(topicNumber), Math::max);
    }

    @Override
    public MessageFinder finder() {
        return finder;
    }

    @Override
    public StateTable state() {
        return state;
    }

    @Override
    public void trim(long position) {
        StoreProgress progress = sources.progress();
        long capped = Math.min(position, progress.appliedPosition());
        progress.trim(Math.max(capped, progress.trimmedPosition()));
    }

    @Override
    public void reclaim(long position, Map<Long, Long> firstOffsets) {
        indexer.reclaim(position, firstOffsets);
        reclaimer.startIfNeeded(sources.progress().reclaimPosition());
    }

    @Override
    public void startReclaiming(List<byte[]> pinPrefixes, List<PinLists> pinLists) {
        reclaimer.allow(pinPrefixes, pinLists);
        reclaimer.startIfNeeded(sources.progress().reclaimPosition());
    }

    private boolean replace(List<Segment> replaced, SegmentRow row) {
        return maintenance.replace(replaced, () -> flusher.replace(replaced, row));
    }

    @Override
    public ReclaimStatus reclaimStatus() {
        return reclaimer.status(sources.progress().reclaimPosition());
    }

    @Override
    public long visitReclaimed(long fromPosition, Predicate<BatchRecord> visitor) {
        return ReclaimedRecords.visit(sources.segments(), fromPosition, visitor);
    }

    @Override
    public long appliedPosition() {
        return sources.progress().appliedPosition();
    }

    @Override
    public long trimmedPosition() {
        return sources.progress().trimmedPosition();
    }

    @Override
    public StoreStatus status() {
        long appended = sources.journal().bounds().endPosition();
        long applied = sources.progress().appliedPosition();
        long trimmed = sources.progress().trimmedPosition();
        // Compute the amount of data that is not yet in LMDB. All of it is in the journal, so the
        // result is capped at the journal's size below.
        long unstored = appended - stateEnvironment.meta().end().position();
        return new StoreStatus(
                appended,
                applied,
                appended - Math.min(unstored, sources.journal().bytesInUse()),
                trimmed,
                sources.gaps().bytes(trimmed, applied),
                sources.segments().bytesOnDisk()
                        + stateEnvironment.bytesOnDisk()
                        + sources.journal().bytesInUse(),
                throttle.waitedNs(),
                flusher.isDiskFull());
    }

    @Override
    public boolean isSafeToReopen() {
        return !sources.journal().hasFsyncFailed();
    }

    @Override
    public Optional<StoreDamage> damage() {
        return sources.health().damage();
    }

    @Override
    public void cancelVerification() {
        isVerificationCancelled = true;
    }

    @Override
    public void snapshot(Path target) {
        copyVerifier.verify();
        writeSnapshot(target);
    }

    /**
     * Flushes the store and writes a snapshot. This method is synchronized so that {@link #close}
     * waits for the snapshot to finish.
     */
    private synchronized void writeSnapshot(Path target) {
        requireOpen();
        if (!flusher.flushAll()) {
            throw new WaystationException(
                    Category.RETRY, "The store cannot be written at the moment");
        }
        new Snapshot(sources.segments(), stateEnvironment, maintenance).writeTo(target);
    }

    @Override
    public synchronized void linkLog(Path target) {
        requireOpen();
        // If the flush fails, the newest records are missing from the copy, which is allowed.
        var _ = flusher.flushAll();
        // A sealed segment is linked, whereas an open one would need room for two copies.
        flusher.flushLock().lock();
        try {
            sources.segments().rollIfUsed();
        } finally {
            flusher.flushLock().unlock();
        }
        maintenance.sealAll();
        maintenance.runExclusively(
                () -> sources.segments().copyReadableTo(target.resolve(SEGMENTS)));
    }

    @Override
    public StoreScrub scrub() {
        return scrub(segment -> true);
    }

    private StoreScrub scrub(Predicate<Segment> segments) {
        StoreScrub pass = new ScrubPass(sources, stateEnvironment, segments);
        return () -> {
            if (isVerificationCancelled) {
                throw new WaystationException(
                        Category.RETRY, "The store in " + directory + " is closing");
            }
            synchronized (this) {
                requireOpen();
                return pass.step();
            }
        };
    }

    private void requireOpen() {
        if (isClosed) {
            throw new WaystationException(
                    Category.RETRY, "The store in " + directory + " is closed");
        }
    }

    @Override
    public BackupSummary backup(Path target, BackupOrigin origin, BackupProgress progress) {
        return backups.write(target, BackupBase.NONE, origin, progress);
    }

    @Override
    public BackupSummary backup(
            Path target, Path base, BackupOrigin origin, BackupProgress progress) {
        return backups.write(target, BackupBase.read(base, origin), origin, progress);
    }

    @Override
    public BackupSink.Result backup(BackupSink sink, BackupOrigin origin, BackupProgress progress) {
        return backups.stream(sink, origin, progress);
    }

    /**
     * Empties the store. A reset marker is first written to the state environment. If a crash
     * interrupts the reset, the next open finds the marker and completes it.
     */
    private void reset(long nextIndex, long nextPosition) {
        reclaimer.stop();
        flusher.flushLock().lock();
        try {
            StateMeta before = stateEnvironment.meta();
            StoredEnd end = new StoredEnd(nextIndex - 1, nextPosition, 0);
            stateEnvironment.writeMeta(new StateMeta(end, nextPosition, true));
            try {
                sources.journal().reset(nextIndex, nextPosition);
            } catch (WaystationException refused) {
                stateEnvironment.writeMeta(before);
                reclaimer.startIfNeeded(sources.progress().reclaimPosition());
                throw refused;
            }
            sizes.reset(nextPosition);
            sources.tail().truncateFrom(0);
            maintenance.runExclusively(() -> sources.segments().reset(end));
            stateEnvironment.reset(new StateMeta(end, nextPosition, false));
            indexer.reset(end.index(), end.position());
            finder.reset();
            damage().ifPresent(sources.health()::verified);
        } finally {
            flusher.flushLock().unlock();
        }
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        reclaimer.close();
        flusher.stop();
        joinFlusher();
        if (!flusher.flushAll()) {
            log.warn(
                    "Store in {}: closed before the journal was flushed to LMDB; the next start"
                            + " replays it",
                    directory);
        }
        maintenanceExecutor.shutdown();
        journalExecutor.shutdown();
        awaitTermination(maintenanceExecutor);
        awaitTermination(journalExecutor);
        sizes.save();
        try {
            sources.journal().close();
        } finally {
            sources.health().close();
            sources.segments().close();
            stateEnvironment.close();
            sources.tail().close();
            lock.close();
        }
    }

    private void joinFlusher() {
        try {
            flushThread.join();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitTermination(ScheduledThreadPoolExecutor executor) {
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                log.warn("Closing a store while {} is still running", executor);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
