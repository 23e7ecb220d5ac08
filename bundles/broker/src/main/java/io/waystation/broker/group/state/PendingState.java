package io.waystation.broker.group.state;

import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.Pins;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * The applied state of the pending (scheduled and half) messages. The state table indexes all of
 * them by due time and by position; only the earliest are kept in memory. A message stays at its
 * position, which its index row {@linkplain Pins pins}. An old record can trim the log beyond it;
 * applying such a record copies the message into the table. Confined to the group's executor.
 */
public final class PendingState {
    /** The position that {@link #scanHalves} returns at the end of its range. */
    public static final long END = -1;

    private static final byte[] EMPTY = {};
    private static final int STEP_ROWS = 16_384;
    static final int STEP_HALVES = 512;
    static final int STEP_BYTES = 1 << 20;

    private final GroupStore store;
    private final DueWindow timers;
    private final DueWindow halves;
    private final TimerIndex timerIndex;
    private final PendingBytes bytes = new PendingBytes(this);
    private final OverdueHalves overdue = new OverdueHalves(this);

    /**
     * The log positions of the scheduled and half messages that the record being applied resolves.
     * The state table still contains these messages.
     */
    private final Set<Long> endedInRecord = new HashSet<>();

    private long copiedTo;
    private long copiedBytes;

    /**
     * The index entry of a pending message: its key prefix (timer or half), due time and body
     * length.
     */
    public record IndexEntry(byte prefix, DueEntry due, int length) {}

    public PendingState(GroupStore store) {
        this.store = store;
        timers = new DueWindow(StateKeys.TIMER, store.state());
        halves = new DueWindow(StateKeys.HALF, store.state());
        timerIndex = new TimerIndex(store.state());
        byte[] summary = store.state().get(StateKeys.RETAINED_SUMMARY);
        if (summary != null) {
            copiedTo = StateKeys.number(summary, 0);
            copiedBytes = StateKeys.number(summary, Long.BYTES);
        }
    }

    public DueWindow timers() {
        return timers;
    }

    public DueWindow halves() {
        return halves;
    }

    public OverdueHalves overdue() {
        return overdue;
    }

    public PendingBytes bytes() {
        return bytes;
    }

    /**
     * Returns the index entry of the pending message at a position, or null if no message is
     * pending there.
     */
    public @Nullable IndexEntry at(long position) {
        byte[] value = store.state().get(StateKeys.retained(false, position));
        return value == null ? null : decodeIndexEntry(position, value);
    }

    /** Returns the number of transaction checks made so far for a half message. */
    public long checks(DueEntry due) {
        byte[] value = store.state().get(StateKeys.due(StateKeys.HALF, due));
        return value == null ? 0 : StateKeys.number(value, Integer.BYTES);
    }

    public TimerIndex timerIndex() {
        return timerIndex;
    }

    /**
     * Starts a search for the scheduled messages with the given first key hash that are due in the
     * given range. It ignores the messages that are applied later.
     */
    public TimerIndex.Search searchTimer(long fromMs, long toMs, long firstKey) {
        return timerIndex.new Search(fromMs, toMs, firstKey, store.appliedPosition());
    }

    /**
     * Returns a copy of the pending message at a position.
     *
     * @return null if the message is lost because its part of the log was damaged
     */
    public @Nullable PendingMessage message(byte prefix, long position) {
        byte @Nullable [] body =
                position < copiedTo
                        ? store.state().get(StateKeys.retained(true, position))
                        : read(prefix, position);
        return body == null || body.length == 0 ? null : new PendingMessage(ByteBuffer.wrap(body));
    }

    /** Returns how far the log can be trimmed towards a position without a pending message. */
    public long trimLimit(long position) {
        long[] limit = {position};
        scanIndex(
                copiedTo,
                first -> {
                    limit[0] = Math.min(position, first.due().position());
                    return false;
                });
        return limit[0];
    }

    void apply(BatchRecord.Entries entry, StateChanges changes) {
        switch (entry.kind()) {
            case EntryKind.TIMER, EntryKind.HALF -> add(entry, changes);
            case EntryKind.TIMER_END -> end(StateKeys.TIMER, entry.body(), changes);
            case EntryKind.HALF_END -> end(StateKeys.HALF, entry.body(), changes);
            case EntryKind.HALF_CHECK -> check(entry.body(), changes);
            default -> throw new IllegalArgumentException("kind " + entry.kind());
        }
    }

    /**
     * Finishes applying a record, after all its entries are applied.
     *
     * @param trimPosition the position to which the record trims the log, or -1 if it contains no
     *     trim
     */
    void finish(long trimPosition, StateChanges changes) {
        if (trimPosition > copiedTo) {
            copy(trimPosition, changes);
        }
        endedInRecord.clear();
    }

    private void add(BatchRecord.Entries entry, StateChanges changes) {
        PendingMessage message = new PendingMessage(entry.body());
        boolean isHalf = entry.kind() == EntryKind.HALF;
        byte prefix = isHalf ? StateKeys.HALF : StateKeys.TIMER;
        int length = entry.body().remaining();
        DueEntry due = new DueEntry(message.dueMs(), entry.position());
        put(new IndexEntry(prefix, due, length), isHalf ? 0 : message.firstKey(), changes);
        bytes.added(prefix, entry.position(), message);
        if (!isHalf) {
            timerIndex.added(due, message.firstKey());
        }
    }

    private void put(IndexEntry indexEntry, long detail, StateChanges changes) {
        DueEntry due = indexEntry.due();
        changes.putNew(
                StateKeys.due(indexEntry.prefix(), due),
                ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                        .putInt(indexEntry.length())
                        .putLong(detail)
                        .array());
        changes.putNew(
                StateKeys.retained(false, due.position()),
                ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
                        .put(indexEntry.prefix())
                        .putLong(due.timeMs())
                        .putInt(indexEntry.length())
                        .array());
        window(indexEntry.prefix()).add(due);
    }

    private void end(byte prefix, ByteBuffer body, StateChanges changes) {
        DueEntry due = new DueEntry(body.getLong(), body.getLong());
        long position = due.position();
        bytes.ended(prefix, position);
        if (prefix == StateKeys.HALF) {
            overdue.ended(position);
        }
        window(prefix).remove(due);
        changes.delete(StateKeys.due(prefix, due));
        changes.delete(StateKeys.retained(false, position));
        if (position < copiedTo) {
            IndexEntry indexEntry = at(position);
            copiedBytes -= indexEntry == null ? 0 : indexEntry.length();
            changes.delete(StateKeys.retained(true, position));
            putSummary(changes);
        }
        endedInRecord.add(position);
    }

    private void check(ByteBuffer body, StateChanges changes) {
        DueEntry before = new DueEntry(body.getLong(), body.getLong());
        DueEntry after = new DueEntry(body.getLong(), before.position());
        long checks = body.getLong();
        halves.remove(before);
        changes.delete(StateKeys.due(StateKeys.HALF, before));
        changes.delete(StateKeys.retained(false, before.position()));
        put(new IndexEntry(StateKeys.HALF, after, body.getInt()), checks, changes);
    }

    /**
     * Copies the pending messages before a position into the state table, because the log is about
     * to be trimmed there.
     */
    private void copy(long position, StateChanges changes) {
        scanIndex(
                copiedTo,
                indexEntry -> {
                    long at = indexEntry.due().position();
                    if (at >= position) {
                        return false;
                    }
                    if (!endedInRecord.contains(at)) {
                        byte[] body = read(indexEntry.prefix(), at);
                        changes.put(StateKeys.retained(true, at), body == null ? EMPTY : body);
                        copiedBytes += indexEntry.length();
                    }
                    return true;
                });
        copiedTo = position;
        putSummary(changes);
    }

    private void putSummary(StateChanges changes) {
        changes.put(
                StateKeys.RETAINED_SUMMARY,
                ByteBuffer.allocate(2 * Long.BYTES).putLong(copiedTo).putLong(copiedBytes).array());
    }

    private byte @Nullable [] read(byte prefix, long position) {
        int kind = prefix == StateKeys.HALF ? EntryKind.HALF : EntryKind.TIMER;
        AtomicReference<byte[]> read = new AtomicReference<>();
        try {
            store.finder().entryAt(position, kind, body -> read.set(EntryCodec.bytes(body)));
        } catch (WaystationException e) {
            if (e.category() != WaystationException.Category.ERROR) {
                throw e;
            }
            // A damaged message must not block the others. Its loss is reported when it is
            // delivered or its transaction ends.
        }
        return read.get();
    }

    /** Visits the pending messages from a position on, until the visitor returns false. */
    public void scanIndex(long fromPosition, Predicate<IndexEntry> visitor) {
        StateTable table = store.state();
        table.scan(
                Pins.pendingPrefix(),
                StateKeys.retained(false, fromPosition),
                (key, value) -> visitor.test(decodeIndexEntry(StateKeys.number(key, 2), value)));
    }

    /**
     * Adds the positions of the next half messages in a range, as many as one task may read.
     *
     * @return the position after the last examined message, or {@link #END} if there is none
     */
    public long scanHalves(long from, long to, List<Long> found) {
        long[] next = {END};
        long[] rowsAndBytes = {0, 0};
        if (StateKeys.exists(store.state(), StateKeys.HALF)) {
            scanIndex(
                    from,
                    entry -> {
                        long position = entry.due().position();
                        if (position >= to) {
                            return false;
                        }
                        next[0] = position + 1;
                        if (entry.prefix() == StateKeys.HALF) {
                            found.add(position);
                            rowsAndBytes[1] += entry.length();
                        }
                        return ++rowsAndBytes[0] < STEP_ROWS
                                && rowsAndBytes[1] < STEP_BYTES
                                && found.size() < STEP_HALVES;
                    });
        }
        return next[0];
    }

    private static IndexEntry decodeIndexEntry(long position, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        byte prefix = in.get();
        return new IndexEntry(prefix, new DueEntry(in.getLong(), position), in.getInt());
    }

    private DueWindow window(byte prefix) {
        return prefix == StateKeys.HALF ? halves : timers;
    }
}
