package io.waystation.broker.jms.session;

import io.waystation.broker.group.JmsLog;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the JMS messages that were both sent and committed in a quarantined tail. Uncommitted and
 * rolled-back sends, and copies that retention made of older messages, are ignored. Not
 * thread-safe.
 */
public final class TailMessages {
    private final Map<Long, byte[]> payloads = new HashMap<>();
    private final Map<Long, List<Long>> chunks = new HashMap<>();

    /**
     * Returns the envelopes, each with its whole body, that the tail's next record makes visible.
     */
    public List<JmsFields> next(BatchRecord record) {
        List<JmsFields> messages = new ArrayList<>();
        for (BatchRecord.Entries entries = record.entries(); entries.next(); ) {
            if (entries.kind() == EntryKind.JMS_PAYLOAD) {
                byte[] payload = new byte[entries.body().remaining()];
                entries.body().get(payload);
                payloads.put(entries.position(), payload);
            } else if (entries.kind() == EntryKind.JMS_STATE) {
                SortedSet<Long> visible = new TreeSet<>();
                JmsLog.changesOf(entries.body()).forEach((key, value) -> note(key, value, visible));
                visible.stream()
                        .filter(payloads::containsKey)
                        .forEach(id -> messages.add(take(id)));
            }
        }
        return messages;
    }

    private void note(byte[] key, byte @Nullable [] value, Set<Long> visible) {
        Row row = new Row(key, value == null ? new byte[0] : value);
        if (Table.PAYLOAD.contains(key)) {
            Payloads.Stored stored = value == null ? null : Payloads.Stored.read(row);
            if (stored == null || stored.id() != stored.position()) {
                payloads.remove(row.keyPart(0));
            } else if (!stored.chunks().isEmpty()) {
                chunks.put(stored.id(), stored.chunks());
            }
        } else if (value != null
                && (Table.AVAILABLE.contains(key) || Table.SCHEDULED.contains(key))) {
            visible.add(QueuedMessage.read(row).payload());
        } else if (value != null && Table.DELIVERY.contains(key)) {
            long unusedOwner = row.number();
            visible.add(Delivery.read(row).message().payload());
        }
    }

    /**
     * An envelope whose first chunks precede the tail keeps its {@code BODY_LENGTH} and has no
     * body.
     */
    private JmsFields take(long id) {
        JmsFields envelope = JmsFields.decode(Objects.requireNonNull(payloads.remove(id)));
        List<Long> parts = chunks.remove(id);
        if (parts == null || !payloads.keySet().containsAll(parts)) {
            return envelope;
        }
        ByteBuffer body = ByteBuffer.allocate(envelope.get(JmsField.BODY_LENGTH));
        parts.forEach(part -> body.put(payloads.remove(part)));
        return envelope.with(JmsField.UPLOAD, null)
                .with(JmsField.BODY_LENGTH, null)
                .with(JmsField.BODY, body.array());
    }
}
