package io.waystation.store.lmdb.state;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.store.StoreScrub;
import io.waystation.store.lmdb.env.CheckedValue;
import io.waystation.store.lmdb.env.Environment;
import io.waystation.store.lmdb.env.Folders;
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
 * The state in LMDB, with the next offset of each queue and the list of segments. Writing is for
 * one thread at a time; reading is for any.
 */
public final class StateEnvironment {
    private static final String NEW_SUFFIX = ".new";

    private final Path folder;
    private final long mapBytes;
    private final PageGuard guard;
    private volatile Environment environment;
    private final ByteBuffer small =
            ByteBuffer.allocateDirect(CheckedValue.HEADER_LENGTH + 2 * Long.BYTES);
    private volatile StateMeta meta;

    private StateEnvironment(
            Path folder, PageGuard guard, long mapBytes, Environment environment, StateMeta meta) {
        this.folder = folder;
        this.guard = guard;
        this.mapBytes = mapBytes;
        this.environment = environment;
        this.meta = meta;
    }

    /** Opens the environment in a folder, making an empty one when there is none. */
    public static StateEnvironment open(Path folder, long mapBytes, StoreHealth health) {
        PageGuard guard = new PageGuard(folder, health, true);
        try {
            if (!Files.exists(folder)) {
                make(folder, mapBytes);
            }
            if (folder.resolve(Environment.DATA_FILE).toFile().length() == 0) {
                throw guard.damaged("the file is missing or empty");
            }
            return open(folder, guard, mapBytes, Environment.openForWriting(guard, mapBytes));
        } catch (LmdbException failed) {
            throw new WaystationException(
                    Category.FATAL,
                    "The state in " + folder + " cannot be opened (" + failed.getMessage() + ")");
        }
    }

    /**
     * Opens a copy that nobody writes; no byte of it changes.
     *
     * @throws WaystationException when it is not there or damaged
     */
    public static StateEnvironment openForReading(Path folder) {
        PageGuard guard = new PageGuard(folder, StoreHealth.ofCopy(), true);
        try {
            // LMDB takes what map it needs to read a file.
            return open(folder, guard, 1, Environment.openForReading(guard, 1));
        } catch (LmdbException failed) {
            throw new WaystationException(
                    Category.ERROR,
                    "The state in " + folder + " cannot be opened: " + failed.getMessage(),
                    failed);
        }
    }

    private static StateEnvironment open(
            Path folder, PageGuard guard, long mapBytes, Environment environment) {
        StateMeta meta = null;
        try (ReadView view = environment.tryRead()) {
            guard.requireIntact();
            meta = view == null ? null : StateMeta.read(view, folder);
        } finally {
            if (meta == null) {
                environment.retire();
            }
        }
        if (meta == null) {
            throw guard.damaged("its metadata is missing");
        }
        return new StateEnvironment(folder, guard, mapBytes, environment, meta);
    }

    /** Made aside and renamed: a folder of this name is whole. */
    private static void make(Path folder, long mapBytes) {
        Path aside = folder.resolveSibling(folder.getFileName() + NEW_SUFFIX);
        Folders.delete(aside);
        Environment environment =
                Environment.openForWriting(
                        new PageGuard(aside, StoreHealth.ofCopy(), true), mapBytes);
        try (WriteTxn txn = environment.write()) {
            StateMeta.EMPTY.write(txn);
            txn.commit();
        } finally {
            environment.retire();
        }
        Folders.force(aside);
        try {
            DurableFiles.move(aside, folder);
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot create " + folder, failed);
        }
    }

    public StateMeta meta() {
        return meta;
    }

    /** The list of segments, oldest first. */
    public List<SegmentRow> segments() {
        List<SegmentRow> rows = new ArrayList<>();
        try (ReadView view = read()) {
            ByteBuffer key = StateKeys.segment(view.newKey(), 0);
            for (boolean found = view.ceiling(key, StateKeys.TAG_LENGTH);
                    found;
                    found = view.next(key, StateKeys.TAG_LENGTH)) {
                ByteBuffer value = checked(view);
                rows.add(
                        new SegmentRow(
                                view.key().getLong(StateKeys.TAG_LENGTH),
                                value.getLong(CheckedValue.HEADER_LENGTH),
                                value.getLong(CheckedValue.HEADER_LENGTH + Long.BYTES)));
            }
        }
        return rows;
    }

    /** The offset that the next message of a queue gets, as far as LMDB knows. */
    public long nextOffset(long queue) {
        try (ReadView view = read()) {
            ByteBuffer key = StateKeys.queue(view.newKey(), queue);
            return view.exact(key) ? checked(view).getLong(CheckedValue.HEADER_LENGTH) : 0;
        }
    }

    /**
     * A view of this moment.
     *
     * @throws WaystationException ({@code ERROR}) when the store is closed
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

    /** Opens the environment again, after LMDB has refused to write to it. New reads wait. */
    public synchronized void reopen() {
        environment.closeForReopening();
        environment = Environment.openForWriting(guard, mapBytes);
    }

    static ByteBuffer checked(View view) {
        ByteBuffer value = view.value().slice();
        if (!CheckedValue.isIntact(view.key(), value)) {
            throw view.damaged("a value has the wrong checksum");
        }
        return value;
    }

    /**
     * Takes a flush, durably, as one step.
     *
     * @param segment the last one, when the list does not hold it yet
     * @throws LmdbException when it cannot be written; the same call may succeed later
     */
    public void write(
            StateMeta after, MemTable changes, List<QueueRun> runs, @Nullable SegmentRow segment) {
        try (WriteTxn txn = environment.write()) {
            changes.from(new byte[0]).forEach((key, change) -> putState(txn, key, change.value()));
            for (QueueRun run : runs) {
                putNumbers(txn, StateKeys.queue(txn.newKey(), run.queue()), run.endOffset(), 0);
            }
            if (segment != null) {
                putNumbers(
                        txn,
                        StateKeys.segment(txn.newKey(), segment.basePosition()),
                        segment.firstIndex(),
                        segment.firstTimeMs());
            }
            forgetSegments(txn, after.trimmedPosition());
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /** Takes the segments off the list that lie wholly before a position, but never the last. */
    private static void forgetSegments(WriteTxn txn, long position) {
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
            txn.delete(key);
            return;
        }
        ByteBuffer value = txn.reserve(key, CheckedValue.HEADER_LENGTH + state.length);
        value.position(CheckedValue.HEADER_LENGTH);
        value.put(state).flip();
        CheckedValue.seal(key, value);
    }

    private void putNumbers(WriteTxn txn, ByteBuffer key, long first, long second) {
        small.clear().position(CheckedValue.HEADER_LENGTH);
        small.putLong(first).putLong(second);
        CheckedValue.seal(key, small.flip());
        txn.put(key, small);
    }

    /** Writes the description alone, durably. */
    public void describe(StateMeta after) {
        try (WriteTxn txn = environment.write()) {
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /** Forgets all state; what the store holds else is forgotten by its owner. */
    public void reset(StateMeta after) {
        try (WriteTxn txn = environment.write()) {
            txn.clear();
            after.write(txn);
            txn.commit();
        }
        meta = after;
    }

    /** Copies the environment, as of one moment, into a new folder. Durable on return. */
    public void copyTo(Path target) throws IOException {
        Files.createDirectory(target);
        environment.copyTo(target);
        Folders.force(target.resolve(Environment.DATA_FILE));
        Folders.force(target);
    }

    public long bytesOnDisk() {
        try {
            return Files.size(folder.resolve(Environment.DATA_FILE));
        } catch (IOException gone) {
            return 0;
        }
    }

    public void close() {
        environment.retire();
    }

    /** Starts a pass over the checksums of all values. */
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
