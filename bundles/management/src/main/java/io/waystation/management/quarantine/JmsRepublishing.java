package io.waystation.management.quarantine;

import io.waystation.client.Admin;
import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Republishes one page of a tail's JMS messages. The broker remembers the progress. Not
 * thread-safe.
 */
final class JmsRepublishing implements Predicate<byte[]> {
    private static final int PAGE_MESSAGES = 500;

    /** Leaves room for the other fields of the request. */
    private static final int ENVELOPE_BYTES_MAX = JmsProtocol.REQUEST_BYTES_MAX - 1024;

    private final Admin admin;
    private final long from;
    private final boolean isPreview;
    private Republished page = new Republished(-1, List.of());
    private long number;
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
            // Unlike the tail's id, its first message is the same on every replica.
            fingerprint =
                    UUID.nameUUIDFromBytes(encoded).getLeastSignificantBits() & Long.MAX_VALUE;
            firstDue = call(List.of());
        }
        if (number - from >= PAGE_MESSAGES) {
            page = new Republished(number, page.counts());
            return false;
        }
        if (number >= from) {
            JmsFields envelope = JmsFields.decode(encoded);
            page =
                    page.and(
                            new Republished(
                                    -1,
                                    List.of(
                                            new Republished.Count(
                                                    envelope.get(JmsField.DESTINATION).toString(),
                                                    republish(envelope, encoded),
                                                    1))));
        }
        number++;
        return true;
    }

    private Republished.Result republish(JmsFields envelope, byte[] encoded) {
        if (envelope.get(JmsField.DESTINATION).isTemporary()) {
            return Republished.Result.TEMPORARY;
        }
        if (encoded.length > ENVELOPE_BYTES_MAX || envelope.has(JmsField.BODY_LENGTH)) {
            return Republished.Result.TOO_LARGE;
        }
        if (number < firstDue) {
            return Republished.Result.STORED_ALREADY;
        }
        if (isPreview) {
            return Republished.Result.TO_BE_STORED;
        }
        firstDue = call(List.of(encoded));
        return Republished.Result.STORED;
    }

    private int call(List<byte[]> messages) {
        JmsFields request =
                new JmsFields()
                        .with(
                                JmsField.PROPERTIES,
                                new HashMap<String, @Nullable Object>(Map.of("tail", fingerprint)))
                        .with(JmsField.CURSOR, number)
                        .with(JmsField.MESSAGES, messages);
        try {
            return admin.jms(JmsCommand.REPUBLISH, request).get(JmsField.COUNT);
        } catch (WaystationException e) {
            throw new ManagementException(
                    Reason.FAILED,
                    "Republishing stopped at JMS message "
                            + number
                            + ": "
                            + e.getMessage()
                            + ". Repeat the command to resume",
                    e);
        }
    }
}
