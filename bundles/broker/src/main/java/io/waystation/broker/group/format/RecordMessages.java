package io.waystation.broker.group.format;

import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptMessage.Kind;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Extracts the messages from the records at the end of a log (its tail), whether or not those
 * records were applied. Not thread-safe.
 */
public final class RecordMessages {
    /** Byte offset of the system flag within a stored message. */
    private static final int SYSTEM_FLAG_AT = 36;

    private final Set<Long> recalled = new HashSet<>();
    private final Set<Long> openHalves = new HashSet<>();
    private final Set<Long> endedBeforeStart = new HashSet<>();
    private final Set<Long> deletedTimers = new HashSet<>();

    /** The offsets before which a whole store has deleted messages, by queue identifier. */
    private final Map<Long, Long> firstOffsets = new HashMap<>();

    private final boolean isEntireLog;
    private long start = Long.MAX_VALUE;

    /**
     * Creates a reader for the tail of a log. The reader assumes that the broker group's current
     * log contains all records that precede the tail.
     */
    public RecordMessages() {
        this(false);
    }

    private RecordMessages(boolean isEntireLog) {
        this.isEntireLog = isEntireLog;
    }

    /**
     * Creates a reader for the entire log of a store that is no longer in use. The broker group's
     * current log is not assumed to contain any of these records.
     */
    public static RecordMessages ofWholeLog() {
        return new RecordMessages(true);
    }

    /**
     * Notes which of a record's messages a whole store no longer shows. Call it before the record
     * is {@linkplain #survey surveyed} or {@linkplain #readReclaimed read as reclaimed}.
     */
    public void noteDeleted(GroupStore visible, BatchRecord record) {
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            if (entries.kind() == EntryKind.MESSAGE) {
                firstOffsets.computeIfAbsent(
                        MessageEntry.queue(entries), queue -> firstOffset(visible, queue));
            }
        }
    }

    private boolean isDeleted(BatchRecord.Entries message) {
        return MessageEntry.offset(message)
                < firstOffsets.getOrDefault(MessageEntry.queue(message), 0L);
    }

    /**
     * Notes which scheduled messages a record recalls, and which transactions it begins or ends.
     * Call it for every record of the tail before the first call to {@link #read}.
     */
    public void survey(BatchRecord record) {
        start = Math.min(start, record.position());
        boolean isAfterMessage = false;
        boolean isAfterDeleted = false;
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            if (entries.kind() == EntryKind.TIMER_END
                    && !isDelivery(record, entries, isAfterMessage)) {
                recalled.add(endedPosition(entries));
            } else if (entries.kind() == EntryKind.TIMER_END && isAfterDeleted) {
                deletedTimers.add(endedPosition(entries));
            } else if (entries.kind() == EntryKind.HALF) {
                openHalves.add(entries.position());
            } else if (entries.kind() == EntryKind.HALF_END) {
                openHalves.remove(endedPosition(entries));
            }
            if (isEntireLog
                    && (entries.kind() == EntryKind.TIMER_END
                            || entries.kind() == EntryKind.HALF_END)
                    && endedPosition(entries) < start) {
                endedBeforeStart.add(endedPosition(entries));
            }
            isAfterMessage = entries.kind() == EntryKind.MESSAGE;
            isAfterDeleted = isAfterMessage && isDeleted(entries);
        }
    }

    /**
     * Returns whether a {@code TIMER_END} entry records the delivery of a scheduled message rather
     * than its recall. The entry of a delivery directly follows the delivered message, and is never
     * written before the due time.
     */
    private static boolean isDelivery(
            BatchRecord record, BatchRecord.Entries end, boolean isAfterMessage) {
        return isAfterMessage && end.body().getLong() <= record.storeTimeMs();
    }

    private static long endedPosition(BatchRecord.Entries end) {
        return end.body().slice().getLong(Long.BYTES);
    }

    /**
     * Returns the messages of a record in log order. They share their bytes with the record.
     *
     * @param term the term of the record's frame
     */
    public List<KeptMessage> read(Term term, BatchRecord record) {
        List<KeptMessage> messages = new ArrayList<>();
        boolean isAfterMessage = false;
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            switch (entries.kind()) {
                case EntryKind.MESSAGE -> {
                    ByteBuffer message = MessageEntry.message(entries.entry());
                    messages.add(
                            isDeleted(entries)
                                    ? new KeptMessage(
                                            kind(message), term, message, KeptMessage.DELETED)
                                    : new KeptMessage(kind(message), term, message));
                }
                case EntryKind.TIMER -> messages.add(scheduled(term, entries));
                case EntryKind.HALF ->
                        messages.add(
                                new KeptMessage(
                                        Kind.HALF,
                                        term,
                                        new PendingMessage(entries.body()).message(),
                                        openHalves.contains(entries.position())
                                                ? 0
                                                : KeptMessage.NEVER));
                case EntryKind.TIMER_END -> {
                    if (isDelivery(record, entries, isAfterMessage)) {
                        KeptMessage last = messages.removeLast();
                        // A delivered scheduled message may be republished only if no other copy
                        // exists. Its TIMER entry is such a copy if that entry is among the records
                        // being read or is on the new master.
                        boolean isOnlyCopy = isEntireLog && endedPosition(entries) < start;
                        messages.add(
                                isOnlyCopy
                                        ? delivered(last)
                                        : new KeptMessage(Kind.DELIVERED, term, last.message()));
                    }
                }
                case EntryKind.HALF_END -> {
                    // Allow a committed half message to be republished, unless its transaction
                    // began before the log tail being read. In that case the new master has the
                    // half message and resolves the transaction itself.
                    if (isAfterMessage
                            && messages.getLast().kind() == Kind.DELIVERED
                            && (isEntireLog || endedPosition(entries) >= start)) {
                        messages.add(delivered(messages.removeLast()));
                    }
                }
                default -> {}
            }
            isAfterMessage = entries.kind() == EntryKind.MESSAGE;
        }
        return messages;
    }

    /** Marks a delivered scheduled or half message as the copy to republish. */
    private static KeptMessage delivered(KeptMessage copy) {
        long dueMs = copy.dueMs() == KeptMessage.DELETED ? KeptMessage.DELETED : 0;
        return new KeptMessage(Kind.DELIVERED, copy.term(), copy.message(), dueMs);
    }

    /**
     * Passes to the visitor the scheduled and half messages that retention has moved from a store's
     * log to its state table. Stops when the visitor returns false.
     */
    public void readMoved(GroupStore store, Predicate<KeptMessage> visitor) {
        byte[] prefix = {StateKeys.RETAINED, 1};
        store.state()
                .scan(
                        prefix,
                        prefix,
                        (key, value) -> {
                            long position = StateKeys.number(key, prefix.length);
                            if (value.length == 0
                                    || position >= start
                                    || endedBeforeStart.contains(position)) {
                                return true;
                            }
                            return visitor.test(waiting(ByteBuffer.wrap(value)));
                        });
    }

    /**
     * Returns the live messages of a record that lies before the store's first frame. The entries
     * that ended its scheduled and half messages may be gone, so the state decides.
     */
    public List<KeptMessage> readReclaimed(GroupStore store, BatchRecord record) {
        List<KeptMessage> messages = new ArrayList<>();
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            if (entries.kind() == EntryKind.MESSAGE
                    && MessageEntry.offset(entries)
                            >= firstOffset(store, MessageEntry.queue(entries))) {
                ByteBuffer message = MessageEntry.message(entries.entry());
                long dueMs = isDeleted(entries) ? KeptMessage.DELETED : 0;
                messages.add(new KeptMessage(kind(message), Term.NONE, message, dueMs));
            } else if ((entries.kind() == EntryKind.TIMER || entries.kind() == EntryKind.HALF)
                    && isWaitingInLog(store, entries.position())) {
                messages.add(waiting(entries.body()));
            }
        }
        return messages;
    }

    private static long firstOffset(GroupStore store, long queue) {
        try {
            return store.queue(queue).minOffset();
        } catch (StoreDamagedException unknown) {
            return 0;
        }
    }

    private boolean isWaitingInLog(GroupStore store, long position) {
        byte[] prefix = Pins.pendingPrefix();
        byte[] pin =
                ByteBuffer.allocate(prefix.length + Long.BYTES)
                        .put(prefix)
                        .putLong(position)
                        .array();
        return store.state().get(pin) != null
                && !endedBeforeStart.contains(position)
                && position >= store.trimmedPosition();
    }

    private static KeptMessage waiting(ByteBuffer body) {
        PendingMessage pending = new PendingMessage(body);
        boolean isHalf = !pending.producerGroup().isEmpty();
        return new KeptMessage(
                isHalf ? Kind.HALF : Kind.DELAYED,
                Term.NONE,
                pending.message(),
                isHalf ? 0 : pending.dueMs());
    }

    private static Kind kind(ByteBuffer message) {
        int systemFlag = message.getInt(message.position() + SYSTEM_FLAG_AT);
        boolean isCommitted =
                (systemFlag & SystemFlags.TRANSACTION_MASK) == SystemFlags.TRANSACTION_COMMIT;
        return isCommitted ? Kind.DELIVERED : Kind.SENT;
    }

    private KeptMessage scheduled(Term term, BatchRecord.Entries timer) {
        PendingMessage pending = new PendingMessage(timer.body());
        long dueMs =
                deletedTimers.contains(timer.position()) ? KeptMessage.DELETED : pending.dueMs();
        return new KeptMessage(
                Kind.DELAYED,
                term,
                pending.message(),
                recalled.contains(timer.position()) ? KeptMessage.NEVER : dueMs);
    }
}
