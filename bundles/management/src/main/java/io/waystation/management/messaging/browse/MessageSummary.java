package io.waystation.management.messaging.browse;

import io.waystation.management.messaging.FoundMessage;

import java.util.List;

/**
 * One row of a message list.
 *
 * @param preview the first 200 characters of the body, followed by an ellipsis if there are more
 * @param resent whether this is a dead letter that was redelivered, discarded or resent in bulk
 * @param isBodyWithheld whether the preview is empty because the user may not read the body
 */
public record MessageSummary(
        String brokerGroup,
        int queue,
        long offset,
        String id,
        long storedAtMs,
        String tag,
        List<String> keys,
        String preview,
        boolean resent,
        boolean isBodyWithheld) {
    private static final int PREVIEW_CHARS = 200;

    static MessageSummary of(FoundMessage message, boolean resent) {
        String body = message.text().orElse(message.body());
        String preview =
                body.codePointCount(0, body.length()) <= PREVIEW_CHARS
                        ? body
                        : body.substring(0, body.offsetByCodePoints(0, PREVIEW_CHARS)) + "…";
        return new MessageSummary(
                message.brokerGroup(),
                message.queue(),
                message.offset(),
                message.id(),
                message.storedAtMs(),
                message.tag(),
                message.keys(),
                preview,
                resent,
                message.isBodyWithheld());
    }

    /** Returns the place in the topic, as {@code brokerGroup/queue/offset}. */
    public String position() {
        return brokerGroup + "/" + queue + "/" + offset;
    }
}
