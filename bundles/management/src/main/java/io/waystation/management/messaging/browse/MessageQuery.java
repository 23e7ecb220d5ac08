package io.waystation.management.messaging.browse;

import io.waystation.management.messaging.FoundMessage;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Selects messages of one topic. All criteria must match.
 *
 * @param queue {@code brokerGroup/queueId}; empty for all queues
 * @param offset where reading starts in each queue, inclusive; -1 for the newest or oldest message
 * @param fromMs the earliest store time in epoch milliseconds, inclusive; 0 for no limit
 * @param toMs the latest store time, exclusive; 0 for no limit
 * @param tag the exact tag; empty for any
 * @param text must occur in the body or a property value (including keys), ignoring case
 */
public record MessageQuery(
        String topic,
        String queue,
        long offset,
        long fromMs,
        long toMs,
        String tag,
        String text,
        boolean newestFirst) {

    /** Returns whether messages must be read to decide if they match. */
    public boolean filtersContent() {
        return !tag.isEmpty() || !text.isEmpty();
    }

    /** Returns whether the query has no criterion besides the topic. */
    public boolean selectsAll() {
        return !filtersContent() && queue.isEmpty() && offset < 0 && fromMs <= 0 && toMs <= 0;
    }

    boolean matches(FoundMessage message) {
        return (tag.isEmpty() || tag.equals(message.tag()))
                && (text.isEmpty()
                        || hasText(message.body())
                        || hasEncodedText(message)
                        || message.properties().values().stream().anyMatch(this::hasText));
    }

    /** Finds text in GBK, and the strings in a binary format such as Protocol Buffers. */
    private boolean hasEncodedText(FoundMessage message) {
        return !message.isText()
                && message.hasReadableBody()
                && hasText(
                        message.text()
                                .orElseGet(() ->
                                        new String(message.bodyBytes(), StandardCharsets.UTF_8)));
    }

    /** Returns whether the message may hold the text in a body that cannot be read. */
    boolean cannotDecide(FoundMessage message) {
        return !text.isEmpty()
                && !message.hasReadableBody()
                && (tag.isEmpty() || tag.equals(message.tag()))
                && !matches(message);
    }

    private boolean hasText(String value) {
        return value.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
    }
}
