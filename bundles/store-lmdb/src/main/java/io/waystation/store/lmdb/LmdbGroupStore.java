package io.waystation.store.lmdb;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.BackupOrigin;
import io.waystation.spi.store.BackupProgress;
import io.waystation.spi.store.BackupSummary;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.MessageFinder;
import io.waystation.spi.store.QueueIndex;
import io.waystation.spi.store.StateChanges;
import io.waystation.spi.store.StateTable;
import io.waystation.spi.store.StoreDamage;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.spi.store.StoreScrub;
import io.waystation.spi.store.StoreStatus;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.BackupBase;
import io.waystation.store.lmdb.backup.BackupWriter;
import io.waystation.store.lmdb.env.Folders;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.index.Holes;
import io.waystation.store.lmdb.index.Progress;
import io.waystation.store.lmdb.journal.ChannelFiles;
import io.waystation.store.lmdb.journal.Journal;
import io.waystation.store.lmdb.journal.JournalSettings;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.segment.StoredEnd;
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
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * A group's store: wires journal, tail, segments and state. Its threads: one that takes what was
 * applied to LMDB; one that makes journal files ahead and, under flush {@code async}, forces; one
 * for whole segments.
 */
final class LmdbGroupStore implements GroupStore {
    private static final Logger log = LoggerFactory.getLogger(LmdbGroupStore.class);

    /** The operating system's files under a journal. */
    static final JournalOpener JOURNAL_ON_DISK =
            (folder, sizes, background) ->
                    Journal.open(folder, new ChannelFiles(), sizes, background);

    private static final String SEGMENTS = "segments";
    private static final String JOURNAL = "journal";

    /** A snapshot while it is copied to a backup. */
    private static final String BACKUP = "backup";

    private static final int BLOCK_BYTES = 1 << 20;
    private static final long CLOSE_S_MAX = 60;

    private final Path folder;
    private final FolderLock lock;
    private final StateEnvironment stateEnvironment;
    private final LmdbStateTable state;
    private final Sources sources;
    private final QueueTable queues = new QueueTable();
    private final Indexer indexer;
    private final Pacer pacer;
    private final LmdbMessageLog messageLog;
    private final LmdbMessageFinder finder;
    private final Upkeep upkeep;
    private final Flusher flusher;
    private final Thread flushThread;
    private final ScheduledThreadPoolExecutor journalExecutor;
    private final ScheduledThreadPoolExecutor upkeepExecutor;
    private final CopyVerifier copyVerifier = new CopyVerifier(this, System::nanoTime);
    private final AtomicBoolean isBackedUp = new AtomicBoolean();
    private volatile boolean isVerificationCancelled;
    private boolean isClosed;

    private LmdbGroupStore(
            GroupName group,
            Path folder,
            FolderLock lock,
            StoreSettings settings,
            JournalOpener journalOpener,
            Deque<Runnable> cleanups) {
        this.folder = folder;
        this.lock = lock;
        StoreHealth health = StoreHealth.open(folder);
        cleanups.push(health::close);
        this.stateEnvironment =
                StateEnvironment.open(folder.resolve("state"), settings.stateBytesMax(), health);
        cleanups.push(stateEnvironment::close);
        this.journalExecutor = executor("store-" + group + "-journal");
        this.upkeepExecutor = executor("store-" + group + "-segments");
        cleanups.push(journalExecutor::shutdown);
        cleanups.push(upkeepExecutor::shutdown);
        StateMeta meta = stateEnvironment.meta();
        if (meta.isReset()) {
            Folders.delete(folder.resolve(SEGMENTS));
            stateEnvironment.reset(meta);
        }
        Segments segments =
                new Segments(
                        folder.resolve(SEGMENTS),
                        settings.segmentBytes(),
                        stateEnvironment.segments(),
                        meta.end(),
                        health);
        cleanups.push(segments::close);
        checkComplete(meta, segments, health);
        Journal journal =
                journalOpener.open(folder.resolve(JOURNAL), settings.journal(), journalExecutor);
        cleanups.push(journal::abandon);
        Progress progress =
                new Progress(meta.end().index(), meta.end().position(), meta.trimmedPosition());
        this.state = new LmdbStateTable(stateEnvironment);
        Holes holes = Holes.of(state);
        this.sources =
                new Sources(
                        new Tail(settings.tailBytes(), BLOCK_BYTES),
                        segments,
                        journal,
                        progress,
                        holes,
                        health);
        cleanups.push(sources.tail()::close);
        this.indexer =
                new Indexer(progress, holes, state, queues, this::newQueue, settings.lmdbBytes());
        this.pacer = new Pacer(sources, settings.tailBytes(), settings.lmdbBytes());
        this.messageLog = new LmdbMessageLog(sources, pacer, settings.flush(), this::reset);
        this.finder = new LmdbMessageFinder(sources, indexer);
        this.upkeep = new Upkeep(folder, segments, upkeepExecutor);
        this.flusher =
                new Flusher(
                        sources,
                        indexer,
                        stateEnvironment,
                        messageLog,
                        pacer,
                        upkeep,
                        settings.lmdbIntervalMs());
        this.flushThread = new Thread(flusher, "store-" + group + "-lmdb");
        if (meta.isReset()) {
            journal.reset(meta.end().index() + 1, meta.end().position());
            stateEnvironment.describe(new StateMeta(meta.end(), meta.trimmedPosition(), false));
        }
        messageLog.recover(segments.end());
        Snapshot.opened(folder);
        Snapshot.remove(folder.resolve(BACKUP));
        upkeep.sealLater();
        start(settings);
    }

    /** Fails if the state, the segments or the journal lack what the others rely on. */
    private void checkComplete(StateMeta state, Segments segments, StoreHealth health) {
        long stored = segments.end().index();
        Segment[] all = segments.all();
        if (stored < state.end().index()) {
            throw health.damaged(
                    "The segments in " + folder + " end at frame " + stored + ", before the state");
        }
        if (all.length > 0 && all[0].row().firstIndex() > state.end().index() + 1) {
            throw health.damaged(
                    folder.resolve("state") + " is missing or older than the first segment");
        }
        Path journal = folder.resolve(JOURNAL);
        if (stored > 0 && Folders.list(journal).isEmpty() && !Snapshot.isIn(folder)) {
            throw health.damaged(journal + " is missing, and with it the newest messages");
        }
    }

    static LmdbGroupStore open(GroupName group, Path folder, StoreSettings settings) {
        return open(group, folder, settings, JOURNAL_ON_DISK);
    }

    /** Opens the journal of a store: not always in the same way in tests. */
    @FunctionalInterface
    interface JournalOpener {
        Journal open(Path folder, JournalSettings settings, Executor background);
    }

    static LmdbGroupStore open(
            GroupName group, Path folder, StoreSettings settings, JournalOpener journalOpener) {
        Backup.checkRestored(folder);
        FolderLock lock = FolderLock.take(folder);
        // A failed attempt is repeated in the same process, so it must leave nothing open.
        Deque<Runnable> cleanups = new ArrayDeque<>();
        cleanups.push(lock::close);
        try {
            return new LmdbGroupStore(group, folder, lock, settings, journalOpener, cleanups);
        } catch (RuntimeException failed) {
            cleanups.forEach(Runnable::run);
            throw failed instanceof StoreDamagedException
                    ? new StoreDamagedException(Category.FATAL, String.valueOf(failed.getMessage()))
                    : failed;
        }
    }

    private static ScheduledThreadPoolExecutor executor(String name) {
        return new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
    }

    private void start(StoreSettings settings) {
        if (settings.flush() == Flush.ASYNC) {
            int interval = settings.flushIntervalMs();
            Future<?> unused =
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
            // The journal is broken: the next append says so to its caller.
            log.error("Store in {}: failed to fsync the journal", folder, failed);
        }
    }

    Sources sources() {
        return sources;
    }

    private LmdbQueueIndex newQueue(long queue) {
        return new LmdbQueueIndex(queue, stateEnvironment.nextOffset(queue), sources);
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
    }

    @Override
    public QueueIndex queue(long queue) {
        return queues.getOrMake(queue, this::newQueue);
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
        Progress progress = sources.progress();
        long possible = Math.min(position, progress.appliedPosition());
        progress.trim(Math.max(possible, progress.trimmedPosition()));
    }

    @Override
    public StoreStatus status() {
        long appended = sources.journal().bounds().endPosition();
        long applied = sources.progress().appliedPosition();
        long trimmed = sources.progress().trimmedPosition();
        // What LMDB lacks is in the journal.
        long unstored = appended - stateEnvironment.meta().end().position();
        return new StoreStatus(
                appended,
                applied,
                appended - Math.min(unstored, sources.journal().bytesInUse()),
                trimmed,
                sources.holes().bytes(trimmed, applied),
                sources.segments().bytesOnDisk()
                        + stateEnvironment.bytesOnDisk()
                        + sources.journal().bytesInUse(),
                pacer.waitedNs(),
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

    /** Closing waits for it. */
    private synchronized void writeSnapshot(Path target) {
        requireOpen();
        if (!flusher.flushAll()) {
            throw new WaystationException(
                    Category.RETRY, "The store cannot be written at the moment");
        }
        new Snapshot(sources.segments(), stateEnvironment, upkeep).writeTo(target);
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
                        Category.RETRY, "The store in " + folder + " is closing");
            }
            synchronized (this) {
                requireOpen();
                return pass.step();
            }
        };
    }

    private void requireOpen() {
        if (isClosed) {
            throw new WaystationException(Category.RETRY, "The store in " + folder + " is closed");
        }
    }

    @Override
    public BackupSummary backup(Path target, BackupOrigin origin, BackupProgress progress) {
        return backup(target, BackupBase.NONE, origin, progress);
    }

    @Override
    public BackupSummary backup(
            Path target, Path base, BackupOrigin origin, BackupProgress progress) {
        return backup(target, BackupBase.read(base, origin), origin, progress);
    }

    private BackupSummary backup(
            Path target, BackupBase base, BackupOrigin origin, BackupProgress progress) {
        BackupWriter.checkEmpty(target);
        if (!isBackedUp.compareAndSet(false, true)) {
            throw new WaystationException(Category.RETRY, "A backup of this group is in progress");
        }
        Path copied = folder.resolve(BACKUP);
        try {
            Snapshot.remove(copied);
            BackupWriter.verify(scrub(segment -> !base.shares(folder, segment.file())), progress);
            writeSnapshot(copied);
            return new BackupWriter(copied, target, base, progress).write(origin, messageLog);
        } finally {
            Snapshot.remove(copied);
            isBackedUp.set(false);
        }
    }

    /** A crash on the way leaves the mark in the state: opening then ends what was begun. */
    private void reset(long nextIndex, long nextPosition) {
        flusher.writing().lock();
        try {
            StateMeta before = stateEnvironment.meta();
            StoredEnd end = new StoredEnd(nextIndex - 1, nextPosition, 0);
            stateEnvironment.describe(new StateMeta(end, nextPosition, true));
            try {
                sources.journal().reset(nextIndex, nextPosition);
            } catch (WaystationException refused) {
                stateEnvironment.describe(before);
                throw refused;
            }
            sources.tail().cut(0);
            upkeep.alone(() -> sources.segments().reset(end));
            stateEnvironment.reset(new StateMeta(end, nextPosition, false));
            indexer.reset(end.index(), end.position());
            damage().ifPresent(sources.health()::verified);
        } finally {
            flusher.writing().unlock();
        }
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        flusher.stop();
        join();
        if (!flusher.flushAll()) {
            log.warn(
                    "Store in {}: closed before the journal was flushed to LMDB; the next start"
                            + " replays it",
                    folder);
        }
        upkeepExecutor.shutdown();
        journalExecutor.shutdown();
        awaitEnd(upkeepExecutor);
        awaitEnd(journalExecutor);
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

    private void join() {
        try {
            flushThread.join();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitEnd(ScheduledThreadPoolExecutor executor) {
        try {
            if (!executor.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                log.warn("Closing a store while {} is still running", executor);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
