package io.waystation.management.messaging.quarantine;

import io.waystation.client.ReceivedMessage;
import io.waystation.client.WaystationException;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.management.messaging.BodyText;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * A message of a quarantined tail.
 *
 * @param number the message's index in the tail, from 0
 * @param kind {@code SENT}, {@code DELAYED}, {@code HALF} or {@code DELIVERED}; the last is the
 *     copy that the broker wrote when a delayed message was due or a transaction committed
 * @param offset the former queue offset, which may now belong to another message
 * @param term the term of the master that stored the message
 * @param id the id that the producer assigned
 * @param tag the tag; empty if there is none
 * @param flag the user-defined flag
 * @param bornAt the send time by the producer's clock, in ISO 8601
 * @param storedAt the store time, in ISO 8601
 * @param properties all user and system properties
 * @param body the body in Base64
 * @param isCompressed whether the body is still compressed, because it uses a codec other than zlib
 */
public record QuarantinedMessage(
        long number,
        String kind,
        String topic,
        int queue,
        long offset,
        String term,
        String id,
        String tag,
        List<String> keys,
        int flag,
        String bornAt,
        String storedAt,
        Map<String, String> properties,
        String body,
        boolean isCompressed) {

    static QuarantinedMessage of(long number, KeptMessage kept) {
        StoredMessage stored = new StoredMessage().wrap(kept.message(), 0);
        ReceivedMessage message = ReceivedMessage.of(stored);
        String tag = message.tag();
        byte[] body;
        boolean isCompressed = false;
        try {
            body = message.body();
        } catch (WaystationException unsupportedCodec) {
            body = bytes(stored.body());
            isCompressed = true;
        }
        return new QuarantinedMessage(
                number,
                kept.kind().name(),
                stored.topic(),
                stored.queueId(),
                stored.queueOffset(),
                kept.term().toString(),
                message.id(),
                tag == null ? "" : tag,
                message.keys(),
                stored.flag(),
                Instant.ofEpochMilli(message.bornAtMs()).toString(),
                Instant.ofEpochMilli(message.storedAtMs()).toString(),
                message.properties(),
                Base64.getEncoder().encodeToString(body),
                isCompressed);
    }

    /** Returns the body in displayable form. */
    public BodyText bodyText() {
        return BodyText.of(Base64.getDecoder().decode(body));
    }

    private static byte[] bytes(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        return bytes;
    }
}
