package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.DeletedDestinations;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import java.util.ArrayList;
import java.util.List;

/**
 * Republishes JMS messages recovered from a truncated log tail in the quarantine. Requests are
 * idempotent, because the progress is written atomically with each message. Only one large body can
 * be uploaded at a time, and a new upload replaces an unfinished one. Confined to the group's
 * executor.
 */
public final class Republisher {
    private final QueueStore store;
    private final Publisher publisher;
    private final DeletedDestinations deleted;

    private record Upload(long tail, long index, int bytes, List<Long> chunks) {}

    Republisher(QueueStore store, Publisher publisher, DeletedDestinations deleted) {
        this.store = store;
        this.publisher = publisher;
        this.deleted = deleted;
    }

    /** Executes {@link io.waystation.wire.jms.JmsCommand#REPUBLISH}. */
    public JmsFields execute(long tail, long index, JmsFields request) {
        List<byte[]> messages = request.get(JmsField.MESSAGES, List.of());
        if (index < 0 || index >= Integer.MAX_VALUE || messages.size() > 1) {
            throw JmsError.INVALID_REQUEST.exception("Expected one message and its number");
        }
        byte[] key = Table.REPUBLISHED.key(tail);
        Row progress = store.rows().get(key);
        long due = progress == null ? 0 : progress.number();
        if (index >= due && !messages.isEmpty()) {
            publish(tail, index, JmsFields.decode(messages.getFirst()));
            due = index + 1;
            store.rows().put(key, new RowWriter().number(due));
        } else if (index >= due && request.has(JmsField.BODY)) {
            addChunk(tail, index, request.get(JmsField.COUNT), request.get(JmsField.BODY));
        }
        return new JmsFields().with(JmsField.COUNT, (int) due);
    }

    private void publish(long tail, long index, JmsFields envelope) {
        Integer bytes = envelope.find(JmsField.BODY_LENGTH);
        if (bytes == null) {
            write(envelope.with(JmsField.UPLOAD, null), List.of());
        } else {
            write(envelope.with(JmsField.UPLOAD, 0L), chunks(tail, index, bytes));
            store.rows().delete(Table.REPUBLISHED.key());
        }
    }

    private void write(JmsFields envelope, List<Long> chunks) {
        if (envelope.has(JmsField.PURGED_UNTIL)) {
            publisher.republishPurged(envelope, chunks, deleted);
        } else {
            publisher.republish(envelope, chunks);
        }
    }

    private void addChunk(long tail, long index, int offset, byte[] chunk) {
        if (chunk.length == 0
                || chunk.length > JmsProtocol.CHUNK_BYTES_MAX
                || offset % JmsProtocol.CHUNK_BYTES_MAX != 0
                || offset > JmsProtocol.BODY_BYTES_MAX - chunk.length) {
            throw JmsError.INVALID_REQUEST.exception(
                    "A body has at most 100 chunks of 1 MiB; only the last may be smaller");
        }
        store.payloads().requireRoom(chunk.length);
        List<Long> chunks = new ArrayList<>();
        if (offset == 0) {
            upload().chunks.forEach(store.payloads()::release);
        } else {
            chunks.addAll(chunks(tail, index, offset));
        }
        chunks.add(store.payloads().add(chunk, 1, List.of()));
        store.rows()
                .put(
                        Table.REPUBLISHED.key(),
                        new RowWriter()
                                .number(tail)
                                .number(index)
                                .number((long) offset + chunk.length)
                                .numbers(chunks));
    }

    private List<Long> chunks(long tail, long index, int expectedBytes) {
        Upload upload = upload();
        if (upload.tail != tail || upload.index != index || upload.bytes != expectedBytes) {
            throw JmsError.ILLEGAL_STATE.exception("The upload of a large message was interrupted");
        }
        return upload.chunks;
    }

    private Upload upload() {
        Row row = store.rows().get(Table.REPUBLISHED.key());
        return row == null
                ? new Upload(0, -1, 0, List.of())
                : new Upload(row.number(), row.number(), row.integer(), row.numbers());
    }
}
