package io.waystation.broker.replica;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.DeletionState;
import io.waystation.internal.store.BackupRecords;
import io.waystation.internal.store.BackupTopics;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads one topic from a backup in two passes. The first finds which topic has the name at the
 * restore point, and which of its messages are deleted by then. Not thread-safe.
 */
final class BackedUpTopic {
    private static final int NO_TOPIC = -1;

    private final String name;
    private final Map<Long, Long> firstOffsets = new HashMap<>();
    private final DeletionState deletions = new DeletionState();
    private @Nullable TopicSettings settings;
    private long trimmedPosition;

    private BackedUpTopic(String name) {
        this.name = name;
    }

    /** See {@link BackupTopics#stream}. */
    static void stream(BackupRecords backup, String name, BackupTopics.Sink sink) {
        BackedUpTopic topic = new BackedUpTopic(name);
        backup.readState(topic::load);
        backup.visitChanges(topic::apply);
        TopicSettings found = topic.settings;
        if (found != null) {
            sink.begin(found.queues(), found.isOrdered());
        }
        backup.visitMessages(
                found == null ? NO_TOPIC : found.number(), message -> topic.pass(message, sink));
    }

    private void load(StateTable state) {
        byte[] row = state.get(StateKeys.named(StateKeys.TOPIC, name));
        settings = row == null ? null : EntryCodec.topic(ByteBuffer.wrap(row));
        deletions.load(state);
    }

    private void apply(BatchRecord record) {
        BatchRecord.Entries entry = record.entries();
        while (entry.next()) {
            switch (entry.kind()) {
                case EntryKind.TOPIC -> applyTopic(entry.body());
                case EntryKind.DELETION -> deletions.apply(entry.body(), new StateChanges());
                case EntryKind.TRIM ->
                        trimmedPosition = Math.max(trimmedPosition, entry.body().getLong());
                case EntryKind.RECLAIM ->
                        ReclaimEntry.decode(entry.body())
                                .firstOffsets()
                                .forEach((queue, first) ->
                                        firstOffsets.merge(queue, first, Math::max));
                default -> {
                    // No other entry changes which messages a topic has.
                }
            }
        }
    }

    private void applyTopic(ByteBuffer body) {
        boolean isDeleted = EntryCodec.isDeleted(body);
        TopicSettings topic = EntryCodec.topic(body);
        if (topic.name().equals(name)) {
            settings = isDeleted ? null : topic;
        }
    }

    private void pass(BatchRecord.Entries message, BackupTopics.Sink sink) {
        long queue = MessageEntry.queue(message);
        long offset = MessageEntry.offset(message);
        if (message.position() >= trimmedPosition
                && offset >= firstOffsets.getOrDefault(queue, 0L)
                && offset >= deletions.purgedBefore(queue)) {
            sink.message((int) queue, offset, MessageEntry.message(message.entry()));
        }
    }
}
