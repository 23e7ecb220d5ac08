package io.waystation.http;

import io.waystation.spi.protocol.topic.TopicMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A message as a request describes it.
 *
 * @param ownKey the argument {@code deduplicationKey}, or empty. A key among the properties may
 *     have been copied from a received message
 * @param properties the user properties, including those that {@link #putIfSet} adds
 */
record Outgoing(
        ByteBuffer body,
        String tag,
        List<String> keys,
        String orderingKey,
        long delaySeconds,
        String ownKey,
        Map<String, String> properties) {
    static final long DELAY_SECONDS_MAX = Integer.MAX_VALUE;
    private static final String DEDUPLICATION_KEY = "DEDUPLICATION_KEY";
    static final String CONTENT_TYPE = "CONTENT_TYPE";
    static final String CONTENT_ENCODING = "CONTENT_ENCODING";
    static final List<String> TRACE_HEADERS = List.of("traceparent", "tracestate");

    private static final String ARTEMIS_KEY = "_AMQ_DUPL_ID";

    Outgoing {
        if (keys.stream().anyMatch(key -> key.isEmpty() || key.contains(" "))) {
            throw Request.invalid("a key must not be empty or contain spaces");
        }
        putIfSet(properties, DEDUPLICATION_KEY, ownKey);
    }

    static void putIfSet(Map<String, String> properties, String name, String value) {
        if (!value.isEmpty()) {
            properties.put(name, value);
        }
    }

    static void putPriority(Map<String, String> properties, String priority) {
        if (!priority.matches("[0-9]{0,9}")) {
            throw Request.invalid("priority must be a whole number from 0 to 999999999");
        }
        putIfSet(properties, TopicMessage.PRIORITY, priority);
    }

    TopicMessage toMessage(String topic, boolean hasDuplicateWindow) {
        long nowMs = System.currentTimeMillis();
        return new TopicMessage(
                topic,
                id(topic, hasDuplicateWindow && delaySeconds == 0)
                        .toString()
                        .replace("-", "")
                        .toUpperCase(Locale.ROOT),
                body,
                TopicMessage.Compression.NONE,
                tag,
                keys,
                orderingKey,
                delaySeconds == 0 ? 0 : nowMs + delaySeconds * Operations.MS_PER_S,
                nowMs,
                "",
                properties);
    }

    /** Returns the key by which a broker recognizes a repeat, or an empty string. */
    static String deduplicationKey(Map<String, String> properties) {
        return properties.getOrDefault(DEDUPLICATION_KEY, properties.getOrDefault(ARTEMIS_KEY, ""));
    }

    /**
     * A repeat needs the id of its original. Nothing else may have that id, because consumers and a
     * new master recognize duplicates by it, and a cancellation finds its messages by it.
     */
    private UUID id(String topic, boolean isStoredOnce) {
        String key = isStoredOnce ? deduplicationKey(properties) : ownKey;
        if (key.isEmpty()) {
            return UUID.randomUUID();
        }
        if (isStoredOnce) {
            return UUID.nameUUIDFromBytes((topic + " " + key).getBytes(StandardCharsets.UTF_8));
        }
        byte[] attributes = attributes(topic).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(
                ByteBuffer.allocate(Integer.BYTES + attributes.length + body.remaining())
                        .putInt(attributes.length)
                        .put(attributes)
                        .put(body.duplicate())
                        .array());
    }

    /** Joins what a retry keeps, with a separator that no valid message contains. */
    private String attributes(String topic) {
        StringJoiner all = new StringJoiner("\u0001");
        all.add(topic).add(tag).add(String.join(" ", keys)).add(orderingKey);
        if (delaySeconds > 0) {
            all.add(Long.toString(delaySeconds));
        }
        Map<String, String> sorted = new TreeMap<>(properties);
        TRACE_HEADERS.forEach(sorted::remove);
        sorted.forEach((name, value) -> all.add(name).add(value));
        return all.toString();
    }
}
