package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.Priority;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Converts between the topic attributes that RocketMQ's tools use and the bit flags that store them
 * in the topic's settings.
 */
final class TopicAttributes {
    private static final String MESSAGE_TYPE = TopicConfig.MESSAGE_TYPE;
    private static final int TYPE_SHIFT = Integer.numberOfTrailingZeros(TopicSettings.MESSAGE_TYPE);

    /**
     * The values of the topic attribute {@code message.type}. Their list indexes are part of the
     * disk format.
     */
    private static final List<String> TYPES =
            List.of(
                    "",
                    "UNSPECIFIED",
                    "NORMAL",
                    "FIFO",
                    "DELAY",
                    "TRANSACTION",
                    "MIXED",
                    Priority.TOPIC_TYPE);

    /** RocketMQ's defaults, and its choice of an index format, which no client can observe. */
    private static final Set<String> IMPLIED =
            Set.of(
                    "+cleanup.policy=DELETE",
                    "+reserve.time=-1",
                    "+queue.type=SimpleCQ",
                    "+queue.type=BatchCQ");

    private TopicAttributes() {}

    /** Parses a list of topic attribute changes of the form {@code +name=value,-name}. */
    static Map<String, String> parse(@Nullable String text) {
        Map<String, String> changes = new LinkedHashMap<>();
        for (String change : Objects.requireNonNullElse(text, "").split(",", -1)) {
            String[] parts = change.strip().split("=", 2);
            changes.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return changes;
    }

    /**
     * Applies attribute changes and returns the topic's new attribute bits. Attributes that the
     * changes do not name keep their values.
     */
    static int bits(@Nullable TopicSettings before, Map<String, String> changes) {
        int localFirst = before == null ? 0 : before.permissions() & TopicSettings.LOCAL_FIRST;
        int type = before == null ? 0 : before.permissions() & TopicSettings.MESSAGE_TYPE;
        int window = before == null ? 0 : before.permissions() & TopicSettings.DUPLICATE_WINDOW;
        for (Map.Entry<String, String> change : changes.entrySet()) {
            switch (change.getKey()) {
                case "+" + TopicConfig.LOCAL_FIRST ->
                        localFirst =
                                change.getValue().equals("true") ? TopicSettings.LOCAL_FIRST : 0;
                case "-" + TopicConfig.LOCAL_FIRST -> localFirst = 0;
                case "+" + MESSAGE_TYPE -> type = typeBits(change.getValue());
                case "-" + MESSAGE_TYPE -> type = 0;
                case "+" + Deduplication.WINDOW_ATTRIBUTE -> window = windowBits(change.getValue());
                case "-" + Deduplication.WINDOW_ATTRIBUTE -> window = 0;
                default -> checkImplied(change.getKey(), change.getValue());
            }
        }
        return localFirst | type | window;
    }

    /** Refuses an attribute that asks for something other than what every topic does. */
    private static void checkImplied(String key, String value) {
        String change = key + "=" + value;
        if (!key.isEmpty() && !key.startsWith("-") && !IMPLIED.contains(change)) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the topic attribute %s is not supported; a topic has +%s, +%s and +%s, and 'waystation retention set' gives it an age"
                            .formatted(
                                    Names.printable(change),
                                    MESSAGE_TYPE,
                                    TopicConfig.LOCAL_FIRST,
                                    Deduplication.WINDOW_ATTRIBUTE));
        }
    }

    /**
     * Returns a RocketMQ topic configuration with the attributes from the topic's settings added to
     * it.
     */
    static TopicConfig addTo(TopicConfig config, TopicSettings topic) {
        int type = (topic.permissions() & TopicSettings.MESSAGE_TYPE) >> TYPE_SHIFT;
        TopicConfig typed = type == 0 ? config : config.with(MESSAGE_TYPE, TYPES.get(type));
        if (topic.duplicateWindowSeconds() > 0) {
            typed =
                    typed.with(
                            Deduplication.WINDOW_ATTRIBUTE,
                            Integer.toString(topic.duplicateWindowSeconds()));
        }
        return topic.isLocalFirst() ? typed.with(TopicConfig.LOCAL_FIRST, "true") : typed;
    }

    private static int windowBits(String text) {
        int seconds = text.matches("\\d{1,5}") ? Integer.parseInt(text) : -1;
        if (seconds < 0 || seconds > Deduplication.WINDOW_SECONDS_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    Deduplication.WINDOW_ATTRIBUTE
                            + " must be a whole number from 0 to "
                            + Deduplication.WINDOW_SECONDS_MAX);
        }
        return Integer.expand(seconds, TopicSettings.DUPLICATE_WINDOW);
    }

    private static int typeBits(String name) {
        int type = TYPES.indexOf(name);
        if (type < 1) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    MESSAGE_TYPE + " must be one of " + TYPES.subList(1, TYPES.size()));
        }
        return type << TYPE_SHIFT;
    }
}
