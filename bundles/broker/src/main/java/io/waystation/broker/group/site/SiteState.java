package io.waystation.broker.group.site;

import io.waystation.broker.group.lineage.LineageState;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.Lineage;
import io.waystation.spi.site.LogPoint;
import io.waystation.spi.site.SiteEpoch;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.StateChanges;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks the site epoch and the end of the applied log. Both are derived only from committed
 * records. Nothing is stored for a log that has never been linked to another site. Changed on the
 * group's executor; readable on any thread.
 */
public final class SiteState {
    /** State key of the body of the last {@code SITE} entry. */
    private static final byte[] ENTRY_KEY = {'S', 'e'};

    /**
     * State key of the last record's {@link LogPoint}: int32 checksum, int64 messages, int64 bytes.
     */
    private static final byte[] POINT_KEY = {'S', 'p'};

    private final AtomicReference<@Nullable CompletableFuture<LogPoint>> nextRecord =
            new AtomicReference<>();
    private final LineageState lineage;
    private volatile SiteEntry entry = SiteEntry.NONE;
    private volatile LogPoint point;

    /** Loads the site epoch, the log lineage and the end of the applied log from a store. */
    public SiteState(GroupStore store) {
        lineage = new LineageState(store);
        long position = store.status().appliedPosition();
        byte[] storedEntry = store.state().get(ENTRY_KEY);
        if (storedEntry == null) {
            point = new LogPoint(position, 0, 0, 0);
        } else {
            entry = SiteEntry.decode(ByteBuffer.wrap(storedEntry));
            ByteBuffer in = ByteBuffer.wrap(Objects.requireNonNull(store.state().get(POINT_KEY)));
            point = new LogPoint(position, in.getInt(), in.getLong(), in.getLong());
        }
    }

    /** Returns the last {@code SITE} entry. */
    public SiteEntry entry() {
        return entry;
    }

    /** Returns the current site epoch, which names the group's primary site. */
    public SiteEpoch epoch() {
        return entry.epoch();
    }

    /** Returns the lineage (history of epochs) of the applied log. */
    public Lineage lineage() {
        return lineage.get();
    }

    /** Returns the end of the applied log. */
    public LogPoint point() {
        return point;
    }

    /**
     * Returns a future that completes once the end of the applied log differs from the given
     * position. Use it only for a log that is linked to another site.
     */
    public Future<LogPoint> whenMovedFrom(long position) {
        CompletableFuture<LogPoint> created = new CompletableFuture<>();
        CompletableFuture<LogPoint> existing = nextRecord.compareAndExchange(null, created);
        LogPoint now = point;
        return now.position() == position
                ? Objects.requireNonNullElse(existing, created)
                : CompletableFuture.completedFuture(now);
    }

    /**
     * Updates the lineage, the site epoch and the end of the applied log from a committed record.
     */
    public void apply(BatchRecord record, StateChanges changes) {
        lineage.apply(record, changes);
        SiteEntry found = SiteEntry.in(record);
        if (found != null) {
            entry = found;
            changes.put(ENTRY_KEY, found.encode());
        }
        if (!epoch().isLinked()) {
            point = new LogPoint(record.endPosition(), 0, 0, 0);
            return;
        }
        LogPoint next = point.after(record);
        point = next;
        changes.put(
                POINT_KEY,
                ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                        .putInt(next.crc())
                        .putLong(next.messages())
                        .putLong(next.bytes())
                        .array());
        CompletableFuture<LogPoint> waiting = nextRecord.getAndSet(null);
        if (waiting != null) {
            waiting.complete(next);
        }
    }
}
