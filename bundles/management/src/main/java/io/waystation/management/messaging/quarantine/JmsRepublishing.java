package io.waystation.management.messaging.quarantine;

import io.waystation.client.Admin;
import io.waystation.client.WaystationException;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException.Reason;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Republishes one page of the JMS messages in a quarantined log tail, that is, in the records that
 * were truncated from a replica's log and kept. The broker tracks how far republishing has
 * progressed. Not thread-safe.
 */
final class JmsRepublishing implements Predicate<byte[]> {
    private static final int PAGE_MESSAGES = 500;

    /**
     * Maximum total size of the messages in one page, in bytes. It keeps a page of large messages
     * from exceeding the request timeout.
     */
    private static final int PAGE_BYTES = 64 << 20;

    private final Admin admin;
    private final long from;
    private final boolean isPreview;
    private Republished page = new Republished(-1, List.of());
    private long number;
    private long bytes;
    private long fingerprint;
    private long firstDue;

    JmsRepublishing(Admin admin, long from, boolean isPreview) {
        this.admin = admin;
        this.from = from;
        this.isPreview = isPreview;
    }

    Republished page() {
        return page;
    }

    @Override
    public boolean test(byte[] encoded) {
        if (number == 0) {
            // Identify the quarantined log tail by a hash of its first message. Unlike the tail's
            // id, the hash is the same on every replica.
            fingerprint =
                    UUID.nameUUIDFromBytes(asSent(encoded)).getLeastSignificantBits()
                            & Long.MAX_VALUE;
            firstDue = call(new JmsFields());
        }
        if (number - from >= PAGE_MESSAGES || bytes >= PAGE_BYTES) {
            page = new Republished(number, page.counts());
            return false;
        }
        if (number >= from) {
            JmsFields envelope = JmsFields.decode(encoded);
            bytes += encoded.length;
            page =
                    page.and(
                            new Republished(
                                    -1,
                                    List.of(
                                            new Republished.Count(
                                                    Objects.toString(
                                                            envelope.find(JmsField.DESTINATION),
                                                            "unknown"),
                                                    republish(envelope),
                                                    1))));
        }
        number++;
        return true;
    }

    /** Removes the mark of a purge, which another replica's tail may end before. */
    private static byte[] asSent(byte[] encoded) {
        JmsFields envelope = JmsFields.decode(encoded);
        return envelope.has(JmsField.PURGED_UNTIL)
                ? envelope.with(JmsField.PURGED_UNTIL, null).encode()
                : encoded;
    }

    private Republished.Result republish(JmsFields envelope) {
        if (envelope.has(JmsField.TRANSACTION)) {
            return Republished.Result.UNCOMMITTED;
        }
        if (envelope.has(JmsField.BODY_LENGTH)) {
            return Republished.Result.INCOMPLETE;
        }
        if (envelope.get(JmsField.DESTINATION).isTemporary()) {
            return Republished.Result.TEMPORARY;
        }
        Long purgedUntilMs = envelope.find(JmsField.PURGED_UNTIL);
        if (purgedUntilMs != null) {
            if (!isPreview && number >= firstDue && purgedUntilMs != 0) {
                store(envelope);
            }
            return Republished.Result.PURGED;
        }
        if (number < firstDue) {
            return Republished.Result.STORED_ALREADY;
        }
        if (isPreview) {
            return Republished.Result.TO_BE_STORED;
        }
        store(envelope);
        return Republished.Result.STORED;
    }

    private void store(JmsFields envelope) {
        uploadLargeBody(envelope);
        firstDue = call(new JmsFields().with(JmsField.MESSAGES, List.of(envelope.encode())));
    }

    private void uploadLargeBody(JmsFields envelope) {
        byte[] body = envelope.find(JmsField.BODY);
        if (body == null || body.length <= JmsProtocol.CHUNK_BYTES_MAX) {
            return;
        }
        for (int offset = 0; offset < body.length; offset += JmsProtocol.CHUNK_BYTES_MAX) {
            int end = Math.min(body.length, offset + JmsProtocol.CHUNK_BYTES_MAX);
            firstDue =
                    call(
                            new JmsFields()
                                    .with(JmsField.COUNT, offset)
                                    .with(JmsField.BODY, Arrays.copyOfRange(body, offset, end)));
        }
        envelope.with(JmsField.BODY, null).with(JmsField.BODY_LENGTH, body.length);
    }

    private int call(JmsFields content) {
        JmsFields request =
                content.with(
                                JmsField.PROPERTIES,
                                new HashMap<String, @Nullable Object>(Map.of("tail", fingerprint)))
                        .with(JmsField.CURSOR, number);
        try {
            return admin.jms(JmsCommand.REPUBLISH, request).get(JmsField.COUNT);
        } catch (WaystationException e) {
            throw Reason.FAILED
                    .because(
                            "JMS_REPUBLISH_STOPPED",
                            "Republishing stopped at JMS message {0}: {1}. Repeat the command to"
                                    + " resume",
                            number,
                            ClientErrors.text(e))
                    .causedBy(e);
        }
    }
}
