package io.waystation.broker.replica;

import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.jms.queue.DeletedDestination;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.session.TailMessages;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.wire.jms.JmsField;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the JMS messages of a quarantine entry that an operator has purged. A message counts only
 * if no other subscription still has a copy of it, because that copy would be lost.
 *
 * <p>A purge that can be undone moves messages to a <em>twin</em> of their subscription, which
 * belongs to the purge's holder. A permanent one lists them in {@link Table#LAST_PURGED}.
 */
final class PurgedSends {
    /** Bounds the memory. Further messages count as not purged. */
    private static final int MESSAGES_MAX = 500_000;

    /** Stands for both the twin and the expiry of a purge that cannot be undone. */
    private static final long FINAL = 0;

    /** The time until which each purge can be undone, by holder id. An undo removes the entry. */
    private final Map<Long, Long> purges = new HashMap<>();

    /** The holder of each twin. */
    private final Map<Long, Long> twins = new HashMap<>();

    /** The twin that each purged message was last seen in, by payload id. */
    private final Map<Long, Long> purged = new HashMap<>();

    /** The payload ids of the purged messages in each row that exists at the entry's end. */
    private final Map<byte[], List<Long>> remaining = new TreeMap<>(Arrays::compare);

    private PurgedSends() {}

    /** Returns the {@link JmsField#PURGED_UNTIL} of a tail's purged messages, by payload id. */
    static Map<Long, Long> ofTail(TailRecords.Frames frames) throws IOException {
        PurgedSends sends = new PurgedSends();
        forEachEntry(frames, sends::survey);
        if (!sends.purged.isEmpty()) {
            forEachEntry(frames, changes -> changes.forEach(sends::noteRemaining));
        }
        return sends.result();
    }

    /** Like {@link #ofTail}, for a store, whose state also has the purges before its frames. */
    static Map<Long, Long> ofStore(TailRecords.Frames frames, GroupStore store) throws IOException {
        PurgedSends sends = new PurgedSends();
        forEachEntry(frames, sends::survey);
        scan(store, Table.UNDELETABLE.key(), sends::notePurge);
        scan(store, Table.SUBSCRIPTION.key(), sends::noteTwin);
        if (!sends.twins.isEmpty() || !sends.purged.isEmpty()) {
            byte[] all = {JmsEntries.KEY_PREFIX};
            scan(store, all, sends::noteMessages);
            scan(store, all, sends::noteRemaining);
        }
        return sends.result();
    }

    private static void forEachEntry(TailRecords.Frames frames, Consumer<StateChanges> visitor)
            throws IOException {
        frames.forEach(frame -> {
            if (frame.kind() == FrameKind.RECORD) {
                forEachEntry(BatchRecord.of(frame.payload()), visitor);
            }
            return true;
        });
    }

    private static void forEachEntry(BatchRecord record, Consumer<StateChanges> visitor) {
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            if (entries.kind() == EntryKind.JMS_STATE) {
                visitor.accept(JmsEntries.changesOf(entries.body()));
            }
        }
    }

    private static void scan(GroupStore store, byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
        store.state()
                .scan(
                        prefix,
                        prefix,
                        (key, value) -> {
                            visitor.accept(key, value);
                            return true;
                        });
    }

    /** One log entry may create a holder, its twin and their messages, in any order. */
    private void survey(StateChanges changes) {
        changes.forEach(this::notePurge);
        changes.forEach(this::noteTwin);
        changes.forEach(this::noteMessages);
    }

    private void notePurge(byte[] key, byte @Nullable [] value) {
        if (Table.UNDELETABLE.contains(key)) {
            long holder = new Row(key, new byte[0]).keyPart(0);
            if (value == null) {
                purges.replace(holder, FINAL);
            } else {
                OptionalLong untilMs = DeletedDestination.purgedUntil(new Row(key, value));
                untilMs.ifPresentOrElse(
                        time -> purges.put(holder, time), () -> purges.remove(holder));
            }
        }
    }

    private void noteTwin(byte[] key, byte @Nullable [] value) {
        if (value != null && Table.SUBSCRIPTION.contains(key)) {
            Row row = new Row(key, value);
            long destination = row.number();
            if (purges.containsKey(destination)) {
                twins.put(row.keyPart(0), destination);
            } else {
                twins.remove(row.keyPart(0));
            }
        }
    }

    private void noteMessages(byte[] key, byte @Nullable [] value) {
        if (value == null) {
            return;
        }
        Row row = new Row(key, value);
        if (Table.LAST_PURGED.contains(key)) {
            for (long payload = 0; row.hasMore(); ) {
                payload = row.difference(payload);
                notePurged(payload, FINAL);
            }
        } else if (untilMsOf(key) != null) {
            TailMessages.copiesIn(row).forEach(each -> notePurged(each.payload(), row.keyPart(0)));
        }
    }

    private void notePurged(long payload, long twin) {
        if (purged.size() < MESSAGES_MAX || purged.containsKey(payload)) {
            purged.put(payload, twin);
        }
    }

    private void noteRemaining(byte[] key, byte @Nullable [] value) {
        remaining.remove(key);
        if (value != null) {
            List<Long> payloads =
                    TailMessages.copiesIn(new Row(key, value)).stream()
                            .map(QueuedMessage::payload)
                            .filter(purged::containsKey)
                            .toList();
            if (!payloads.isEmpty()) {
                remaining.put(key, payloads);
            }
        }
    }

    /** Returns until when the messages of a row can be restored, or null if they are not purged. */
    private @Nullable Long untilMsOf(byte[] key) {
        boolean isOfSubscription =
                Table.AVAILABLE.contains(key)
                        || Table.RUN.contains(key)
                        || Table.SCHEDULED.contains(key);
        return isOfSubscription
                ? purges.get(twins.get(new Row(key, new byte[0]).keyPart(0)))
                : null;
    }

    private Map<Long, Long> result() {
        Map<Long, Long> result = new HashMap<>();
        purged.forEach((payload, twin) -> {
            if (twin == FINAL || purges.containsKey(twins.get(twin))) {
                result.put(payload, FINAL);
            }
        });
        remaining.forEach((key, payloads) -> {
            Long untilMs = untilMsOf(key);
            for (long payload : payloads) {
                result.computeIfPresent(
                        payload, (_, known) -> untilMs == null ? null : Math.max(known, untilMs));
            }
        });
        return result;
    }
}
