package io.waystation.benchmark;

import io.waystation.benchmark.load.SendLoad;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.system.server.ServerSettings.Flush;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes to the node's store as a broker group does: synchronously to the journal, and in the
 * background to LMDB.
 */
final class StoreCommits implements GroupCommits {
    private static final Term TERM = Term.of(0, 0, 1);
    private static final int QUEUES = 8;

    /** The amount of log to retain. Older messages are trimmed, as retention does in a broker. */
    private static final long RETAINED_BYTES = 2L << 30;

    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final GroupStore store;
    private final BatchBuilder builder = new BatchBuilder(256 << 10);
    private final StateChanges noChanges = new StateChanges();
    private final SplittableRandom random = new SplittableRandom(1);
    private final long[] offsets = new long[QUEUES];
    private final ByteBuffer body = ByteBuffer.allocate(SendLoad.BODY_BYTES);
    private long position;
    private long index;

    StoreCommits(Path directory, Flush flush) {
        store =
                new LmdbGroupStoreProvider(
                                Map.of("store.flush", flush.name().toLowerCase(Locale.ROOT)))
                        .open(new GroupName("benchmark"), directory);
        random.nextBytes(body.array());
    }

    @Override
    public void commit(int messages) {
        builder.begin(position, System.currentTimeMillis());
        for (int i = 0; i < messages; i++) {
            put(i % QUEUES);
        }
        BatchRecord record = builder.finish();
        index++;
        append(new LogFrame(index, TERM, FrameKind.RECORD, record.bytes()));
        store.apply(index, record, noChanges);
        position = record.endPosition();
        store.trim(Math.max(0, position - RETAINED_BYTES));
    }

    /**
     * Appends a frame, retrying while the journal is full. The journal fills only if LMDB stalls
     * for a second or more.
     */
    private void append(LogFrame frame) {
        for (boolean isAppended = false; !isAppended; ) {
            try {
                store.log().append(List.of(frame), () -> {});
                isAppended = true;
            } catch (WaystationException e) {
                if (e.category() != Category.RETRY) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_INTERVAL_NS);
            }
        }
    }

    private void put(int queue) {
        ByteBuffer entry =
                builder.beginEntry(
                        EntryKind.MESSAGE,
                        MessageEntry.VERSION,
                        MessageEntry.prefixLength(1) + SendLoad.BODY_BYTES);
        long[] key = {random.nextLong()};
        MessageEntry.putPrefix(
                entry, MessageEntry.queue(1, queue), offsets[queue], 0, key, key.length);
        offsets[queue]++;
        entry.put(body.duplicate());
        builder.endEntry();
    }

    @Override
    public long waitedNs() {
        return store.status().storeWaitNs();
    }

    @Override
    public void close() {
        store.close();
    }
}
