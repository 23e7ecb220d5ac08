package io.waystation.broker.group.site;

import io.waystation.broker.group.lineage.LineageState;
import io.waystation.internal.log.Lineage;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks the site epoch, the mirroring mode, and the ends of the applied and the committed log. All
 * are derived only from committed records. Nothing is stored for a log that has never been linked
 * to another site. Changed on the group's executor; readable on any thread.
 */
public final class SiteState {
    /** State key of the body of the last {@code SITE} entry. */
    private static final byte[] ENTRY_KEY = {'S', 'e'};

    /**
     * State key of the last record's {@link LogPoint}: int32 checksum, int64 messages, int64 bytes.
     */
    private static final byte[] POINT_KEY = {'S', 'p'};

    /** State key of {@link #synchronousFrom}, an int64; absent while the log is asynchronous. */
    private static final byte[] SYNC_KEY = {'S', 'y'};

    private final AtomicReference<@Nullable CompletableFuture<LogPoint>> nextRecord =
            new AtomicReference<>();
    private final LineageState lineage;
    private volatile SiteEntry entry = SiteEntry.NONE;
    private volatile LogPoint point;
    private volatile long synchronousFrom = -1;
    private volatile Tail held = new Tail(0, LogPoint.START, Lineage.EMPTY, 0);
    private volatile long staleAt;

    /**
     * The end of a committed frame that is not applied yet.
     *
     * @param timeMs the store time of the last record up to that frame; 0 if it is applied
     */
    record Tail(long index, LogPoint point, Lineage lineage, long timeMs) {
        Tail after(BatchRecord record) {
            return new Tail(
                    index + 1, point.after(record), lineage.after(record), record.storeTimeMs());
        }

        Tail afterEmptyFrame() {
            return new Tail(index + 1, point, lineage, timeMs);
        }
    }

    /** Loads the site epoch, the log lineage and the end of the applied log from a store. */
    public SiteState(GroupStore store) {
        lineage = new LineageState(store);
        long position = store.appliedPosition();
        byte[] storedEntry = store.state().get(ENTRY_KEY);
        if (storedEntry == null) {
            point = new LogPoint(position, 0, 0, 0);
        } else {
            entry = SiteEntry.decode(ByteBuffer.wrap(storedEntry));
            ByteBuffer in = ByteBuffer.wrap(Objects.requireNonNull(store.state().get(POINT_KEY)));
            point = new LogPoint(position, in.getInt(), in.getLong(), in.getLong());
            byte[] from = store.state().get(SYNC_KEY);
            synchronousFrom = from == null ? -1 : ByteBuffer.wrap(from).getLong();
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
     * Returns a record that ends the log's link to another site, or empty if it has none.
     * Afterwards the log is like one that was never linked. Only a restore may append it, because
     * the other site does not learn of it.
     */
    public Optional<BatchRecord> unlinkRecord(long timeMs) {
        long end = point.position();
        return Optional.of(epoch())
                .filter(SiteEpoch::isLinked)
                .map(linked ->
                        SiteEntry.starting(new SiteEpoch(0, 0, linked.primary(), end, end, -1))
                                .toRecord(end, timeMs, 0));
    }

    /** Returns the end of the committed log, including the {@link HeldRecords}. */
    public LogPoint committed() {
        LogPoint applied = point;
        LogPoint end = held.point;
        return end.position() > applied.position() ? end : applied;
    }

    /** Returns the lineage of the committed log, including the {@link HeldRecords}. */
    public Lineage committedLineage() {
        Lineage applied = lineage();
        Lineage end = held.lineage;
        return end.endPosition() > applied.endPosition() ? end : applied;
    }

    /** Returns the index of the last committed frame that was held, or 0. */
    public long heldIndex() {
        return held.index;
    }

    /** Returns the store time of the last committed record that was held, or 0. */
    long heldTimeMs() {
        return held.timeMs;
    }

    /** Returns the value of {@link io.waystation.internal.site.SiteStatus#synchronousFrom}. */
    public long synchronousFrom() {
        return synchronousFrom;
    }

    boolean isSynchronous() {
        return synchronousFrom >= 0;
    }

    /**
     * Returns whether the log is stale, or is being applied up to the record that marks it as
     * stale. It may then expose messages that the other site never received.
     */
    public boolean isObsolete() {
        return point.position() < staleAt || entry.isStale();
    }

    /** Reports that the committed record with this end position marks the log as stale. */
    void expectStale(long position) {
        staleAt = position;
    }

    /** Reports that the log is committed up to a frame that cannot be applied yet. */
    void hold(Tail end) {
        boolean hasMoved = end.point.position() > committed().position();
        held = end;
        if (hasMoved) {
            moved(end.point);
        }
    }

    /**
     * Returns a future that completes once the end of the committed log differs from the given
     * position. Use it only for a log that is linked to another site.
     */
    public Future<LogPoint> whenMovedFrom(long position) {
        CompletableFuture<LogPoint> created = new CompletableFuture<>();
        CompletableFuture<LogPoint> existing = nextRecord.compareAndExchange(null, created);
        LogPoint now = committed();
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
        if (found != null && !found.epoch().isLinked()) {
            entry = SiteEntry.NONE;
            synchronousFrom = -1;
            List.of(ENTRY_KEY, POINT_KEY, SYNC_KEY).forEach(changes::delete);
        } else if (found != null) {
            entry = found;
            changes.put(ENTRY_KEY, found.encode());
        }
        if (!epoch().isLinked()) {
            point = new LogPoint(record.endPosition(), 0, 0, 0);
            return;
        }
        applyMode(record, found, changes);
        LogPoint next = point.after(record);
        point = next;
        changes.put(
                POINT_KEY,
                ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                        .putInt(next.crc())
                        .putLong(next.messages())
                        .putLong(next.bytes())
                        .array());
        if (next.position() > held.point.position()) {
            moved(next);
        }
    }

    private void applyMode(BatchRecord record, @Nullable SiteEntry site, StateChanges changes) {
        if (!isSynchronous() && !record.contains(EntryKind.SITE_SYNC)) {
            return;
        }
        // A switchover keeps the mode. After a failover, the new primary has no mirror.
        boolean isFailover = site != null && site.epoch().forkPosition() < site.epoch().position();
        SyncEntry sync = SyncEntry.in(record);
        if (SyncEntry.WAIVED.equals(sync) || isFailover) {
            synchronousFrom = -1;
            changes.delete(SYNC_KEY);
        } else if (SyncEntry.REQUIRED.equals(sync) || site != null) {
            synchronousFrom = record.endPosition();
            changes.put(
                    SYNC_KEY,
                    ByteBuffer.allocate(Long.BYTES).putLong(record.endPosition()).array());
        }
    }

    private void moved(LogPoint end) {
        CompletableFuture<LogPoint> waiting = nextRecord.getAndSet(null);
        if (waiting != null) {
            waiting.complete(end);
        }
    }
}
