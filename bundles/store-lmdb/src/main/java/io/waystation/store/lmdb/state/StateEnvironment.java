package io.waystation.store.lmdb.state;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.Environment;
import io.waystation.store.lmdb.env.PageGuard;
import io.waystation.store.lmdb.env.ReadView;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.env.ValueScrub;
import io.waystation.store.lmdb.env.View;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.index.QueueRun;
import io.waystation.store.lmdb.segment.SegmentRow;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The LMDB environment that stores the key-value state, the next offset of each queue and the
 * segment list. Only one thread at a time may write; any thread may read.
 */
public final class StateEnvironment {
    private static final String NEW_SUFFIX = ".new";

    private final Path directory;
    private final long mapBytes;
    private final PageGuard guard;
    private volatile Environment environment;
    private final ByteBuffer numbersBuffer =
            ByteBuffer.allocateDirect(CheckedValue.HEADER_LENGTH + 3 * Long.BYTES);
    private volatile StateMeta meta;

    private StateEnvironment(
            Path directory,
            PageGuard guard,
            long mapBytes,
            Environment environment,
            StateMeta meta) {
        this.directory = directory;
        this.guard = guard;
        this.mapBytes = mapBytes;
        this.environment = environment;
        this.meta = meta;
    }

    /**
     * Opens the environment in a directory, creating an empty one if the directory does not exist.
     */
    public static StateEnvironment open(Path directory, long mapBytes, StoreHealth health) {
        PageGuard guard = new PageGuard(directory, health, true);
        try {
            if (!Files.exists(directory)) {
                create(directory, mapBytes);
            }
            if (directory.resolve(Environment.DATA_FILE).toFile().length() == 0) {
                throw guard.damaged("the file is missing or empty");
            }
            return open(directory, guard, mapBytes, Environment.openForWriting(guard, mapBytes));
        } catch (LmdbException failed) {
            throw new WaystationException(
                    Category.FATAL,
                    "The state in "
                            + directory
                            + " cannot be opened ("
                            + failed.getMessage()
                            + ")");
        }
    }

    /**
     * Opens the state of a snapshot or backup read-only, without modifying it.
     *
     * @throws WaystationException if the state is missing or damaged
     */
    public static StateEnvironment openForReading(Path directory) {
        PageGuard guard = new PageGuard(directory, StoreHealth.ofCopy(), true);
        try {
            // A map size of 1 suffices, because LMDB raises it to the size of the data.
            return open(directory, guard, 1, Environment.openForReading(guard, 1));
        } catch (LmdbException failed) {
            throw new WaystationException(
                    Category.ERROR,
                    "The state in " + directory + " cannot be opened: " + failed.getMessage(),
                    failed);
        }
    }

    private static StateEnvironment open(
            Path directory, PageGuard guard, long mapBytes, Environment environment) {
        StateMeta meta = null;
        try (ReadView view = environment.tryRead()) {
            guard.requireIntact();
            meta = view == null ? null : StateMeta.read(view, directory);
        } finally {
            if (meta == null) {
                environment.retire();
            }
        }
        if (meta == null) {
            throw guard.damaged("its metadata is missing");
        }
        return new StateEnvironment(directory, guard, mapBytes, environment, meta);
    }

    /**
     * Creates an empty environment in a temporary directory and renames it, so that the target is
     * either absent or complete.
     */
    private static void create(Path directory, long mapBytes) {
        Path temporary = directory.resolveSibling(directory.getFileName() + NEW_SUFFIX);
        Directories.delete(temporary);
        Environment environment =
                Environment.openForWriting(
                        new PageGuard(temporary, StoreHealth.ofCopy(), true), mapBytes);
        try (WriteTxn txn = environment.write()) {
            StateMeta.EMPTY.write(txn);
            txn.commit();
        } finally {
            environment.retire();
        }
        Directories.fsync(temporary);
        try {
            DurableFiles.move(temporary, directory);
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot create " + directory, failed);
        }
    }

    public StateMeta meta() {
        return meta;
    }

    /** Returns the segment list, oldest first. */
    public List<SegmentRow> segments() {
        List<SegmentRow> rows = new ArrayList<>();
        try (ReadView view = read()) {
            ByteBuffer key = StateKeys.segment(view.newKey(), 0);
            for (boolean found = view.ceiling(key, StateKeys.TAG_LENGTH);
                    found;
                    found = view.next(key, StateKeys.TAG_LENGTH)) {
                ByteBuffer value = verifiedValue(view).position(CheckedValue.HEADER_LENGTH);
                rows.add(
                        new SegmentRow(
                                view.key().getLong(StateKeys.TAG_LENGTH),
                                value.getLong(),
                                value.getLong(),
                                value.hasRemaining() ? value.getLong() : 0));
            }
        }
        return rows;
    }

    /** Returns a queue's next offset as of the last flush. */
    public long nextOffset(long queue) {
        try (ReadView view = read()) {
            ByteBuffer key = StateKeys.queue(view.newKey(), queue);
            return view.exact(key) ? verifiedValue(view).getLong(CheckedValue.HEADER_LENGTH) : 0;
        }
    }

    /** Returns the queues that have ever had a message, as of the last flush. */
    public List<Long> queues() {
        List<Long> queues = new ArrayList<>();
        try (ReadView view = read()) {
            ByteBuffer key = StateKeys.queue(view.newKey(), 0);
            for (boolean found = view.ceiling(key, StateKeys.TAG_LENGTH);
                    found;
                    found = view.next(key, StateKeys.TAG_LENGTH)) {
                queues.add(view.key().getLong(StateKeys.TAG_LENGTH));
            }
        }
        return queues;
    }

    /** Returns one more than the highest id of a topic's queues as of the last flush, or 0. */
    public int queueIdLimit(int topicNumber) {
        try (ReadView view = read()) {
            ByteBuffer last =
                    StateKeys.queue(
                            view.newKey(), MessageEntry.queue(topicNumber, Integer.MAX_VALUE));
            int idAt = StateKeys.TAG_LENGTH + Integer.BYTES;
            if (!view.floor(last, idAt)) {
                return 0;
            }
            verifiedValue(view);
            return view.key().getInt(idAt) + 1;
        }
    }

    /**
     * Starts a read transaction.
     *
     * @throws WaystationException ({@code ERROR}) if the store is closed
     */
    ReadView read() {
        ReadView view = environment.tryRead();
        if (view == null) {
            view = readAfterReopening();
        }
        if (view == null) {
            throw new WaystationException(Category.ERROR, "The store is closed");
        }
        return view;
    }

    private synchronized @Nullable ReadView readAfterReopening() {
        return environment.tryRead();
    }

    /**
     * Reopens the environment after an LMDB error has made it unwritable. New reads block
     * meanwhile.
     */
    public synchronized void reopen() {
        environment.closeForReopening();
        environment = Environment.openForWriting(guard, mapBytes);
    }

    static ByteBuffer verifiedValue(View view) {
        ByteBuffer value = view.value().slice();
        if (!CheckedValue.isIntact(view.key(), value)) {
            throw view.damaged("a value has the wrong checksum");
        }
        return value;
    }

    /**
     * Writes the state changes, queue offsets and metadata of one flush, atomically and durably.
     *
     * @param segment the last segment, which is added to the segment list if it is missing; may be
     *     null
     * @throws LmdbException if the write fails; a retry may succeed
     */
    public void write(
            StateMeta after, MemTable changes, List<QueueRun> runs, @Nullable SegmentRow segment) {
        try (WriteTxn txn = environment.write()) {
            changes.from(new byte[0]).forEach((key, change) -> putState(txn, key, change.value()));
            for (QueueRun run : runs) {
                putNumbers(txn, StateKeys.queue(txn.newKey(), run.queue()), run.endOffset(), 0);
            }
            if (segment != null) {
                putRow(txn, segment);
            }
            unlistSegments(txn, after.trimmedPosition());
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /**
     * Removes from the list the segments that end at or before a position, except the last segment.
     */
    private static void unlistSegments(WriteTxn txn, long position) {
        ByteBuffer key = StateKeys.segment(txn.newKey(), 0);
        while (txn.ceiling(key, StateKeys.TAG_LENGTH)) {
            long base = txn.key().getLong(StateKeys.TAG_LENGTH);
            if (!txn.next(key, StateKeys.TAG_LENGTH)
                    || txn.key().getLong(StateKeys.TAG_LENGTH) > position) {
                return;
            }
            txn.delete(StateKeys.segment(txn.newKey(), base));
            key = StateKeys.segment(txn.newKey(), 0);
        }
    }

    private static void putState(WriteTxn txn, byte[] stateKey, byte @Nullable [] state) {
        ByteBuffer key = StateKeys.state(txn.newKey(), stateKey);
        if (state == null) {
            txn.deleteAtCursor(key);
            return;
        }
        ByteBuffer value = txn.reserveAtCursor(key, CheckedValue.HEADER_LENGTH + state.length);
        value.position(CheckedValue.HEADER_LENGTH);
        value.put(state).flip();
        CheckedValue.seal(key, value);
    }

    private void putRow(WriteTxn txn, SegmentRow row) {
        ByteBuffer key = StateKeys.segment(txn.newKey(), row.basePosition());
        if (row.isSparse()) {
            putNumbers(txn, key, row.firstIndex(), row.firstTimeMs(), row.revision());
        } else {
            putNumbers(txn, key, row.firstIndex(), row.firstTimeMs());
        }
    }

    private void putNumbers(WriteTxn txn, ByteBuffer key, long... numbers) {
        numbersBuffer.clear().position(CheckedValue.HEADER_LENGTH);
        for (long number : numbers) {
            numbersBuffer.putLong(number);
        }
        CheckedValue.seal(key, numbersBuffer.flip());
        txn.put(key, numbersBuffer);
    }

    /** Replaces the segment list and the metadata, atomically and durably. */
    public void replaceSegments(List<SegmentRow> rows, StateMeta after) {
        List<SegmentRow> before = segments();
        try (WriteTxn txn = environment.write()) {
            for (SegmentRow row : before) {
                txn.delete(StateKeys.segment(txn.newKey(), row.basePosition()));
            }
            for (SegmentRow row : rows) {
                putRow(txn, row);
            }
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /** Durably writes only the metadata. */
    public void writeMeta(StateMeta after) {
        try (WriteTxn txn = environment.write()) {
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /**
     * Deletes the environment's entire content and writes new metadata. The caller must reset the
     * segments and the journal.
     */
    public void reset(StateMeta after) {
        try (WriteTxn txn = environment.write()) {
            txn.clear();
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /**
     * Writes a point-in-time copy of the environment into a new directory. The copy is durable on
     * return.
     */
    public void copyTo(Path target) throws IOException {
        Files.createDirectory(target);
        environment.copyTo(target);
        Directories.fsync(target.resolve(Environment.DATA_FILE));
        Directories.fsync(target);
    }

    public long bytesOnDisk() {
        try {
            return Files.size(directory.resolve(Environment.DATA_FILE));
        } catch (IOException absent) {
            return 0;
        }
    }

    public void close() {
        environment.retire();
    }

    /**
     * Starts an incremental verification of this environment's pages and of the checksums of all
     * its values.
     */
    public StoreScrub scrub() {
        StoreScrub pages = guard.scrub();
        ValueScrub values = new ValueScrub(Integer.MAX_VALUE);
        return () -> {
            try (ReadView view = read()) {
                long bytes = pages.step();
                return bytes == StoreScrub.DONE ? values.step(view) : bytes;
            }
        };
    }
}
