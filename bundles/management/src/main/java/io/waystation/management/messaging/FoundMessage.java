package io.waystation.management.messaging;

import io.waystation.client.ReceivedMessage;
import io.waystation.management.ActionContext;
import io.waystation.management.Resource;
import io.waystation.wire.message.DeadLetterCause;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A stored message.
 *
 * @param brokerGroup the broker group that stores it; empty if it was looked up by its storage
 *     position only
 * @param id the id that the producer assigned
 * @param brokerId the broker's message id, which encodes the storage position
 * @param tag the tag; empty if there is none
 * @param body the body as text if it is valid UTF-8, otherwise in hexadecimal; empty, with {@code
 *     isText} false, if it cannot be decompressed
 * @param isText whether the body is text
 * @param isBodyWithheld whether the body is empty because the user may not read it
 * @param deadLetter null unless it is a dead letter of a consumer group
 */
public record FoundMessage(
        String topic,
        String brokerGroup,
        int queue,
        long offset,
        String id,
        String brokerId,
        String tag,
        List<String> keys,
        long bornAtMs,
        long storedAtMs,
        String body,
        boolean isText,
        Map<String, String> properties,
        boolean isBodyWithheld,
        @Nullable DeadLetter deadLetter) {

    /**
     * Why a message is a dead letter.
     *
     * @param attempts the failed deliveries that the broker knows of
     */
    public record DeadLetter(DeadLetterCause cause, int attempts) {
        private static DeadLetter of(ReceivedMessage message) {
            Map<String, String> properties = message.properties();
            // A consumer that has used up its attempts can also send the copy itself.
            boolean isFromConsumer =
                    properties.containsKey(PropertyName.RETRY_TOPIC)
                            && !properties.containsKey(PropertyName.DLQ_ORIGIN_TOPIC);
            return new DeadLetter(
                    Stream.of(DeadLetterCause.values())
                            .filter(each ->
                                    each.name().equals(properties.get(PropertyName.DLQ_CAUSE)))
                            .findFirst()
                            .orElse(
                                    isFromConsumer
                                            ? DeadLetterCause.RETRY_LIMIT
                                            : DeadLetterCause.UNKNOWN),
                    message.attempt() - 1);
        }
    }

    public static FoundMessage of(ReceivedMessage message) {
        String tag = message.tag();
        BodyText body = decode(message);
        return new FoundMessage(
                message.topic(),
                message.queue().brokerName(),
                message.queue().queueId(),
                message.offset(),
                message.id(),
                message.brokerMessageId(),
                tag == null ? "" : tag,
                message.keys(),
                message.bornAtMs(),
                message.storedAtMs(),
                body.text(),
                body.isText(),
                message.properties(),
                false,
                Names.isDlqTopic(message.queue().topic()) ? DeadLetter.of(message) : null);
    }

    /**
     * Returns this message as a user may see it.
     *
     * @param bodies the test from {@link ActionContext#bodies}
     */
    public FoundMessage restrictedTo(Predicate<Resource> bodies) {
        return bodies.test(Resource.topic(topic))
                ? this
                : new FoundMessage(
                        topic,
                        brokerGroup,
                        queue,
                        offset,
                        id,
                        brokerId,
                        tag,
                        keys,
                        bornAtMs,
                        storedAtMs,
                        "",
                        false,
                        properties,
                        true,
                        deadLetter);
    }

    /**
     * Decodes the body, or returns an empty one on failure, so that one unreadable body does not
     * fail the entire page.
     */
    private static BodyText decode(ReceivedMessage message) {
        return CompressedBodies.plain(message).map(BodyText::of).orElse(new BodyText("", false));
    }

    /** Returns the body as text, if it is valid UTF-8 or else GBK. */
    public Optional<String> text() {
        return isText
                ? Optional.of(body)
                : Optional.of(body)
                        .filter(hex -> !hex.isEmpty())
                        .flatMap(_ -> BodyText.ofGbk(bodyBytes()));
    }

    /** Returns false if the body is withheld, or cannot be decompressed. */
    public boolean hasReadableBody() {
        return isText || !body.isEmpty();
    }

    /**
     * Returns the original bytes of the body.
     *
     * @throws IllegalArgumentException if the body could not be decompressed
     */
    public byte[] bodyBytes() {
        if (!hasReadableBody()) {
            throw new IllegalArgumentException(
                    "The body of message " + id + " cannot be decompressed");
        }
        return isText ? body.getBytes(StandardCharsets.UTF_8) : HexFormat.of().parseHex(body);
    }
}
