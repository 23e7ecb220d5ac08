package io.waystation.simulation.store;

import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The applied state and messages of a simulated store. An undo log lets a simulated crash revert
 * the changes since the last checkpoint. Trimming the log for retention only hides messages and
 * never removes them.
 */
final class Tables {
    private static final int NEVER = -1;

    final NavigableMap<byte[], byte[]> state = new TreeMap<>(Arrays::compareUnsigned);
    final Map<Long, List<StoredMessage>> queues = new HashMap<>();
    final NavigableMap<Long, StoredMessage> byPosition = new TreeMap<>();
    final NavigableMap<Long, OtherEntry> others = new TreeMap<>();

    /** The start position of each offset gap, keyed by its end position. */
    final NavigableMap<Long, Long> gaps = new TreeMap<>();

    private final Deque<UndoRecord> undo = new ArrayDeque<>();

    long appliedIndex;
    long appliedPosition;
    long lastStoreTimeMs = NEVER;
    long trimmedPosition;
    private long trimmedWhenApplied;
    Reclaimed reclaimed = Reclaimed.NOTHING;
    private Reclaimed reclaimedWhenApplied = Reclaimed.NOTHING;

    /** The reclaim position and the first offsets by queue. Immutable. */
    record Reclaimed(long position, Map<Long, Long> firstOffsets) {
        static final Reclaimed NOTHING = new Reclaimed(0, Map.of());
    }

    /** A log entry that is not a message. */
    record OtherEntry(int kind, ByteBuffer body, long storeTimeMs) {}

    /** The undo information for one applied frame. */
    private record UndoRecord(
            List<Map.Entry<byte[], byte @Nullable []>> state,
            List<Long> queues,
            long appliedPosition,
            long lastStoreTimeMs,
            long trimmedWhenApplied,
            Reclaimed reclaimedWhenApplied) {}

    boolean isReadable(StoredMessage message) {
        return message.position() >= trimmedPosition
                && message.offset() >= reclaimed.firstOffsets().getOrDefault(message.queue(), 0L);
    }

    Tables copy() {
        Tables copy = new Tables();
        copy.state.putAll(state);
        queues.forEach((queue, messages) -> copy.queues.put(queue, new ArrayList<>(messages)));
        copy.byPosition.putAll(byPosition);
        copy.others.putAll(others);
        copy.gaps.putAll(gaps);
        copy.appliedIndex = appliedIndex;
        copy.appliedPosition = appliedPosition;
        copy.lastStoreTimeMs = lastStoreTimeMs;
        copy.trimmedPosition = trimmedPosition;
        copy.trimmedWhenApplied = trimmedPosition;
        copy.reclaimed = reclaimed;
        copy.reclaimedWhenApplied = reclaimed;
        return copy;
    }

    void apply(@Nullable BatchRecord record, StateChanges changes) {
        UndoRecord undoRecord =
                new UndoRecord(
                        new ArrayList<>(),
                        new ArrayList<>(),
                        appliedPosition,
                        lastStoreTimeMs,
                        trimmedWhenApplied,
                        reclaimedWhenApplied);
        undo.add(undoRecord);
        appliedIndex++;
        reclaimedWhenApplied = reclaimed;
        trimmedWhenApplied = trimmedPosition;
        if (record != null) {
            if (record.contains(EntryKind.HOLE)) {
                gaps.put(record.position(), appliedPosition);
            }
            index(record, undoRecord);
            appliedPosition = record.endPosition();
            lastStoreTimeMs = record.storeTimeMs();
        }
        changes.visit((key, value, isNew) -> {
            Check.that(!isNew || !state.containsKey(key), "a new key is there");
            change(key.clone(), value, undoRecord);
        });
    }

    private void change(byte[] key, byte @Nullable [] value, UndoRecord undoRecord) {
        byte @Nullable [] old = value == null ? state.remove(key) : state.put(key, value.clone());
        undoRecord.state().add(new AbstractMap.SimpleEntry<>(key, old));
    }

    private void index(BatchRecord record, UndoRecord undoRecord) {
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE) {
                long queue = MessageEntry.queue(entries);
                StoredMessage message = message(record, entries);
                queue(queue).add(message);
                byPosition.put(message.position(), message);
                undoRecord.queues().add(queue);
            } else {
                others.put(
                        entries.position(),
                        new OtherEntry(
                                entries.kind(),
                                ByteBuffer.wrap(bytes(entries.body())),
                                record.storeTimeMs()));
            }
        }
    }

    static StoredMessage message(BatchRecord record, BatchRecord.Entries entries) {
        long[] keys = new long[MessageEntry.keyCount(entries)];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = MessageEntry.keyHash(entries, i);
        }
        return new StoredMessage(
                MessageEntry.queue(entries),
                MessageEntry.offset(entries),
                entries.position(),
                record.storeTimeMs(),
                MessageEntry.tagsHash(entries),
                keys,
                bytes(MessageEntry.message(entries.entry())));
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /**
     * Clears the tables, as if the log were applied and trimmed up to the given index and position.
     */
    void reset(long index, long position) {
        state.clear();
        queues.clear();
        byPosition.clear();
        others.clear();
        gaps.clear();
        undo.clear();
        appliedIndex = index;
        appliedPosition = position;
        lastStoreTimeMs = NEVER;
        trimmedPosition = position;
        trimmedWhenApplied = position;
        reclaimed = Reclaimed.NOTHING;
        reclaimedWhenApplied = Reclaimed.NOTHING;
    }

    List<StoredMessage> queue(long queue) {
        return queues.computeIfAbsent(queue, number -> new ArrayList<>());
    }

    /** Makes the changes up to an index durable, so that they can no longer be undone. */
    void checkpoint(long index) {
        while (checkpointIndex() < index) {
            undo.removeFirst();
        }
    }

    /** Returns the last applied index that is guaranteed to survive a crash. */
    long checkpointIndex() {
        return appliedIndex - undo.size();
    }

    void loseTail(RandomGenerator random) {
        int steps = random.nextInt(undo.size() + 1);
        for (int i = 0; i < steps; i++) {
            undo(undo.removeLast());
        }
        trimmedPosition = trimmedWhenApplied;
        reclaimed = reclaimedWhenApplied;
    }

    private void undo(UndoRecord undoRecord) {
        for (Map.Entry<byte[], byte @Nullable []> change : undoRecord.state().reversed()) {
            if (change.getValue() == null) {
                state.remove(change.getKey());
            } else {
                state.put(change.getKey(), change.getValue());
            }
        }
        for (long queue : undoRecord.queues().reversed()) {
            byPosition.remove(queue(queue).removeLast().position());
        }
        appliedIndex--;
        appliedPosition = undoRecord.appliedPosition();
        others.tailMap(appliedPosition, true).clear();
        gaps.tailMap(appliedPosition, true).clear();
        lastStoreTimeMs = undoRecord.lastStoreTimeMs();
        trimmedWhenApplied = undoRecord.trimmedWhenApplied();
        reclaimedWhenApplied = undoRecord.reclaimedWhenApplied();
    }
}
