package io.waystation.management.messaging;

import io.waystation.client.Message;
import io.waystation.client.ReceivedMessage;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A message to send.
 *
 * @param tag the tag; empty for none
 * @param properties the user properties
 * @param body the body; null to reuse the body of the message that is being resent
 */
public record MessageDraft(
        String topic,
        String tag,
        List<String> keys,
        Map<String, String> properties,
        @Nullable String body) {

    /** The name of the property that holds the priority. */
    public static final String PRIORITY = Priority.PROPERTY;

    public MessageDraft {
        keys = List.copyOf(keys);
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    }

    /**
     * Creates the draft that resends a stored message. A dead letter or retry is addressed to its
     * original topic.
     */
    public static MessageDraft copyOf(FoundMessage stored) {
        String origin = stored.properties().get(PropertyName.RETRY_TOPIC);
        boolean isCopy = Names.isDlqTopic(stored.topic()) || Names.isRetryTopic(stored.topic());
        Map<String, String> own = new TreeMap<>(stored.properties());
        own.keySet().removeIf(PropertyName::isReserved);
        return new MessageDraft(
                isCopy && origin != null ? origin : stored.topic(),
                stored.tag(),
                stored.keys(),
                own,
                null);
    }

    /**
     * Builds the message to send.
     *
     * @param original the body to use if this draft has none
     */
    public Message message(byte[] original) {
        Message message =
                Message.of(topic, body == null ? original : body.getBytes(StandardCharsets.UTF_8));
        if (!tag.isEmpty()) {
            message = message.withTag(tag);
        }
        for (String key : keys) {
            message = message.withKey(key);
        }
        for (Map.Entry<String, String> property : properties.entrySet()) {
            message = message.withProperty(property.getKey(), property.getValue());
        }
        return message;
    }

    /**
     * Builds the message to send from this draft and the body of a stored message. A compressed
     * body stays compressed.
     */
    public Message withBodyOf(ReceivedMessage stored) {
        return withOrderingKeyOf(stored.properties(), message(new byte[0]).withBodyOf(stored));
    }

    /** A copy keeps the ordering key, which is a reserved property and so is not in a draft. */
    static Message withOrderingKeyOf(Map<String, String> stored, Message copy) {
        String key = stored.get(PropertyName.SHARDING_KEY);
        return key == null ? copy : copy.withOrderingKey(key);
    }

    /** Returns the priority among the properties, or -1 for none. */
    public int priority() {
        return Priority.parse(properties.get(PRIORITY));
    }

    /** Returns a summary for the audit log, without the body. */
    String describe() {
        return "topic=%s tag=%s keys=%s properties=%s%s"
                .formatted(topic, tag, keys, properties, body == null ? "" : " body changed");
    }
}
