package io.waystation.broker.jms.session;

import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.RunLayout;
import io.waystation.broker.jms.store.PayloadLayout;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.StateFormat;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Finds the JMS messages that were committed in a quarantined log tail, which is a part of the log
 * that was truncated and saved. This includes messages whose transaction or upload began before the
 * tail. Rolled-back sends are ignored, as are older messages that retention only copied into the
 * tail. Holds no message bodies. Not thread-safe.
 */
public final class TailMessages {
    private final SendLookup log;
    private final Map<Long, Long> purged;

    /**
     * The body chunk ids of each message that was stored in the truncated log tail and is not yet
     * visible to consumers, keyed by payload id.
     */
    private final Map<Long, List<Long>> pending = new HashMap<>();

    /**
     * The payload ids of the uncommitted transactional sends in the truncated log tail, keyed by
     * the send's serial number.
     */
    private final SortedMap<Long, Long> staged = new TreeMap<>();

    /** The current position of each live payload that was first stored before the log, by id. */
    private final Map<Long, Long> beforeLog = new HashMap<>();

    private long start = Long.MAX_VALUE;

    /** The position of the last state entry. The payloads before it have been seen in a row. */
    private long lastStatePosition;

    /** The log positions of a message's envelope and of its chunks. */
    public record Send(long envelope, List<Long> chunks) {
        /**
         * Returns the log positions of the chunks and the envelope that lie before the given
         * position.
         */
        public List<Long> positionsBefore(long end) {
            return Stream.concat(chunks.stream(), Stream.of(envelope))
                    .filter(position -> position < end)
                    .toList();
        }
    }

    /**
     * Creates a reader for one pass over a truncated log tail.
     *
     * @param records looks up the log record that contains a given position, and returns null if
     *     that record is unavailable. The position can be in the truncated tail or in the log
     *     before it
     */
    public TailMessages(LongFunction<@Nullable BatchRecord> records) {
        this(records, Map.of());
    }

    /**
     * Creates a reader that marks purged messages.
     *
     * @param purged the {@link JmsField#PURGED_UNTIL} of each, by payload id
     */
    public TailMessages(LongFunction<@Nullable BatchRecord> records, Map<Long, Long> purged) {
        this.purged = purged;
        log = new SendLookup(records);
    }

    /** Returns the number of a store's live payloads that were sent before its first frame. */
    public static long countBeforeLog(GroupStore store) {
        TailMessages messages = new TailMessages(_ -> null);
        messages.loadPayloads(store);
        return messages.beforeLog.size();
    }

    /**
     * Returns the committed messages that a whole store still holds from before its first frame.
     * The entries that sent them are gone, so the state's rows stand in for them. Call it before
     * {@link #next}.
     */
    public List<Send> beforeLog(GroupStore store) {
        loadPayloads(store);
        List<Send> sends = new ArrayList<>();
        byte[] prefix = {JmsEntries.KEY_PREFIX};
        store.state()
                .scan(
                        prefix,
                        prefix,
                        (key, value) -> {
                            StateEntry entry = new StateEntry();
                            entry.note(key, value, false);
                            entry.collect(sends);
                            return !pending.isEmpty();
                        });
        // Packs and single rows are in different tables. A store without packs keeps the order of
        // its rows, because an earlier release may have begun to republish it in that order.
        if (StateFormat.hasPacks(store.state())) {
            sends.sort(Comparator.comparingLong(Send::envelope));
        }
        return sends;
    }

    private void loadPayloads(GroupStore store) {
        long logStart = store.log().bounds().startPosition();
        for (Table table : List.of(Table.PAYLOAD, Table.PAYLOAD_LIST)) {
            store.state()
                    .scan(
                            table.key(),
                            table.key(),
                            (key, value) -> {
                                for (Payloads.Stored stored : payloadsOf(new Row(key, value))) {
                                    if (stored.id() < logStart) {
                                        beforeLog.put(stored.id(), stored.position());
                                        pending.put(stored.id(), stored.chunks());
                                    }
                                }
                                return true;
                            });
        }
    }

    private static List<Payloads.Stored> payloadsOf(Row row) {
        return Table.PAYLOAD.contains(row.key())
                ? List.of(Payloads.Stored.read(row))
                : PayloadLayout.INSTANCE.unpack(row);
    }

    /** Returns the copies of committed messages that a row of any table holds. */
    public static List<QueuedMessage> copiesIn(Row row) {
        byte[] key = row.key();
        if (Table.RUN.contains(key)) {
            return RunLayout.messagesOf(row);
        } else if (Table.AVAILABLE.contains(key) || Table.SCHEDULED.contains(key)) {
            return List.of(QueuedMessage.read(row));
        } else if (Table.FAN_OUT.contains(key)) {
            FanOut.Deferred deferred = FanOut.Deferred.read(row);
            return deferred.isCommitted() ? List.of(deferred.send().message()) : List.of();
        } else if (Table.DELIVERY.contains(key) || Table.DELIVERY_RANGE.contains(key)) {
            return DeliveryRows.read(row).stream().map(held -> held.delivery().message()).toList();
        }
        return List.of();
    }

    /**
     * Processes the next record of the truncated log tail, and returns the sent messages that this
     * record makes visible to consumers.
     */
    public List<Send> next(BatchRecord record) {
        start = Math.min(start, record.position());
        List<Send> sends = new ArrayList<>();
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            if (entries.kind() == EntryKind.JMS_STATE) {
                StateEntry entry = new StateEntry();
                JmsEntries.changesOf(entries.body()).visit(entry::note);
                entry.collect(sends);
                lastStatePosition = entries.position();
            }
        }
        return sends;
    }

    /** Returns the sends in the truncated log tail whose transaction is still open or prepared. */
    public List<Send> uncommitted() {
        return staged.values().stream().map(id -> new Send(id, List.of())).toList();
    }

    /**
     * Returns the envelope of a send with its complete body. If a part is unavailable, the envelope
     * has a {@code BODY_LENGTH} field instead of a body.
     */
    public JmsFields read(Send send) {
        return envelopeOf(send).with(JmsField.PURGED_UNTIL, purged.get(send.envelope));
    }

    private JmsFields envelopeOf(Send send) {
        ByteBuffer payload = payload(send.envelope);
        if (payload == null) {
            return new JmsFields()
                    .with(JmsField.UPLOAD, send.envelope)
                    .with(JmsField.BODY_LENGTH, 0);
        }
        byte[] encoded = new byte[payload.remaining()];
        payload.get(encoded);
        JmsFields envelope = JmsFields.decode(encoded).with(JmsField.TRANSACTION, null);
        if (send.chunks.isEmpty()) {
            return envelope;
        }
        ByteBuffer body = ByteBuffer.allocate(envelope.get(JmsField.BODY_LENGTH));
        for (long id : send.chunks) {
            ByteBuffer chunk = payload(id);
            if (chunk == null) {
                return envelope;
            }
            body.put(chunk);
        }
        return envelope.with(JmsField.UPLOAD, null)
                .with(JmsField.BODY_LENGTH, null)
                .with(JmsField.BODY, body.array());
    }

    private @Nullable ByteBuffer payload(long id) {
        return log.payload(beforeLog.getOrDefault(id, id));
    }

    /** The row changes of one {@code JMS_STATE} log entry, which take effect atomically. */
    private final class StateEntry {
        private final SortedMap<Long, QueuedMessage> visible = new TreeMap<>();
        private final Map<Long, Long> newlyStaged = new HashMap<>();
        private final SortedSet<Long> unstaged = new TreeSet<>();
        private final Set<Long> released = new HashSet<>();
        private final Set<Long> relocated = new HashSet<>();

        void note(byte[] key, byte @Nullable [] value, boolean isNew) {
            Row row = new Row(key, value == null ? new byte[0] : value);
            if (value != null) {
                notePut(row, isNew);
            } else if (Table.PAYLOAD.contains(key)) {
                released.add(row.keyPart(0));
            } else if (Table.STAGED.contains(key)) {
                unstaged.add(row.keyPart(1));
            }
        }

        private void notePut(Row row, boolean isNew) {
            byte[] key = row.key();
            if (Table.PAYLOAD.contains(key) && isNew) {
                Payloads.Stored stored = Payloads.Stored.read(row);
                if (stored.id() == stored.position()) {
                    pending.put(stored.id(), stored.chunks());
                } else {
                    relocated.add(stored.id());
                }
            } else if (Table.PAYLOAD_LIST.contains(key)) {
                payloadsOf(row).stream()
                        .filter(stored -> stored.id() >= Math.max(start, lastStatePosition))
                        .forEach(stored -> pending.put(stored.id(), stored.chunks()));
            } else if (Table.STAGED.contains(key)) {
                RoutedMessage routed = RoutedMessage.read(row);
                newlyStaged.put(routed.serial(), routed.message().payload());
            } else {
                copiesIn(row).forEach(message -> visible.put(message.payload(), message));
            }
        }

        void collect(List<Send> sends) {
            // Stop tracking the transactional sends that this log entry commits or rolls back. The
            // serial numbers that remain in "unstaged" belong to sends from before the log tail.
            unstaged.removeIf(serial -> staged.remove(serial) != null);
            newlyStaged.values().retainAll(pending.keySet());
            staged.putAll(newlyStaged);
            visible.forEach((id, message) -> {
                List<Long> chunks = pending.remove(id);
                if (chunks != null) {
                    sends.add(new Send(id, chunks));
                } else if (id < start
                        && !beforeLog.containsKey(id)
                        && mayBeUnstaged(message)
                        && message.failures() == 0) {
                    collectEarlier(id, sends);
                }
            });
            released.removeAll(relocated);
            released.forEach(pending::remove);
        }

        /** A pack repeats its older messages, but a send arrives after it was staged. */
        private boolean mayBeUnstaged(QueuedMessage message) {
            return !unstaged.isEmpty()
                    && (message.arrival() == 0 || message.arrival() > unstaged.first());
        }

        /**
         * Handles a message that was stored before the truncated log tail, and adds it to the list
         * if this log entry commits it. If the message's log records are unavailable, it may or may
         * not have been committed here, and is added as incomplete.
         */
        private void collectEarlier(long id, List<Send> sends) {
            SendLookup.Origin origin = log.origin(id);
            if (origin == null) {
                sends.add(new Send(id, List.of()));
            } else if (unstaged.contains(origin.serial())) {
                sends.add(new Send(id, origin.chunks()));
            }
        }
    }
}
