package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.UserQuota;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.Permission;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tracks the uploaded body chunks of large messages until the client sends the message's envelope.
 */
final class Uploads {
    /** The minimum size of every chunk except the last, which limits the number of chunks. */
    private static final int CHUNK_BYTES_MIN = 64 << 10;

    private final Rows rows;
    private final Payloads payloads;
    private final Catalog catalog;

    /** The chunks uploaded so far for one message body. */
    static final class Upload {
        final List<Long> chunks = new ArrayList<>();
        int bytes;
    }

    Uploads(QueueStore store) {
        this.rows = store.rows();
        this.payloads = store.payloads();
        this.catalog = store.catalog();
    }

    void load(ClientConnection connection, Row row) {
        Upload upload = connection.uploads.computeIfAbsent(row.keyPart(1), number -> new Upload());
        upload.chunks.add(row.number());
        int bytes = row.integer();
        upload.bytes += bytes;
        catalog.quotaOf(connection.user).add(bytes);
    }

    void write(ClientConnection connection, Caller caller, JmsFields request) {
        long number = request.get(JmsField.UPLOAD);
        byte[] chunk = request.find(JmsField.BODY);
        if (chunk == null) {
            discard(connection, number);
            return;
        }
        Upload upload = connection.uploads.get(number);
        if (upload == null) {
            Limit.UPLOADS.check(connection.uploads.size() + 1L);
            upload = new Upload();
        }
        if (chunk.length > JmsProtocol.CHUNK_BYTES_MAX
                || upload.bytes < upload.chunks.size() * CHUNK_BYTES_MIN) {
            throw JmsError.INVALID_REQUEST.exception(
                    "A chunk must have 64 KiB to 1 MiB; only the last may be smaller");
        }
        if (upload.bytes + chunk.length > JmsProtocol.BODY_BYTES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "The message body exceeds " + JmsProtocol.BODY_BYTES_MAX + " bytes");
        }
        UserQuota quota = catalog.quotaOf(connection.user);
        JmsAddress address = request.find(JmsField.DESTINATION);
        if (address == null || address.isTemporary()) {
            quota.requireRoom(chunk.length);
        } else {
            caller.require(Permission.PUB, address);
        }
        requireDisk(connection, chunk.length);
        quota.add(chunk.length);
        long payload = payloads.add(chunk, 1, List.of());
        rows.insert(
                Table.UPLOAD.key(connection.number, number, upload.chunks.size()),
                new RowWriter().number(payload).number(chunk.length));
        upload.chunks.add(payload);
        upload.bytes += chunk.length;
        connection.uploads.put(number, upload);
    }

    /** Checks that the disk has room for a sender's bytes, and notes a refusal. */
    void requireDisk(ClientConnection sender, int bytes) {
        try {
            payloads.requireRoom(bytes);
        } catch (WireException e) {
            sender.origin.refusals.add(rows.nextId(), RecentRefusals.NO_SUBSCRIPTION);
            throw e;
        }
    }

    /** Ends an upload. The caller takes over the references to its chunks. */
    List<Long> take(ClientConnection connection, long number) {
        Upload upload = connection.uploads.remove(number);
        if (upload == null) {
            return List.of();
        }
        for (int index = 0; index < upload.chunks.size(); index++) {
            rows.delete(Table.UPLOAD.key(connection.number, number, index));
        }
        catalog.quotaOf(connection.user).add(-upload.bytes);
        return upload.chunks;
    }

    /** Like {@link #take}, for a body that a number of messages share. */
    List<Long> takeFor(int messages, ClientConnection connection, long number) {
        List<Long> chunks = take(connection, number);
        if (messages > 1) {
            chunks.forEach(chunk -> payloads.retain(chunk, messages - 1));
        }
        return chunks;
    }

    void discard(ClientConnection connection, long number) {
        take(connection, number).forEach(payloads::release);
    }

    /** Returns the size of the uploaded body that an envelope names, and counts that use. */
    static int bytesOf(ClientConnection sender, JmsFields envelope, Map<Long, Integer> uses) {
        if (!envelope.has(JmsField.UPLOAD) && !envelope.has(JmsField.BODY_LENGTH)) {
            return 0;
        }
        long number = envelope.get(JmsField.UPLOAD);
        Upload upload = sender.uploads.get(number);
        if (upload == null || upload.bytes != envelope.get(JmsField.BODY_LENGTH)) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "The body of a large message is incomplete; send the message again");
        }
        uses.merge(number, 1, Integer::sum);
        return upload.bytes;
    }
}
