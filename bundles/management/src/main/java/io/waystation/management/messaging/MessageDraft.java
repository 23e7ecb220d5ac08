package io.waystation.management.messaging;

import io.waystation.client.Message;
import io.waystation.client.ReceivedMessage;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A message that is to be sent.
 *
 * @param tag empty: none
 * @param properties the application's own
 * @param body null: that of the message of which this is a copy
 */
public record MessageDraft(
        String topic,
        String tag,
        List<String> keys,
        Map<String, String> properties,
        @Nullable String body) {

    public MessageDraft {
        keys = List.copyOf(keys);
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    }

    /** What a stored message is when it is sent again; a dead letter goes to where it came from. */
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
     * @param original body of the message of which this is a copy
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

    /** Creates the message with the body of a stored one, which stays compressed if it is. */
    public Message withBodyOf(ReceivedMessage stored) {
        return message(new byte[0]).withBodyOf(stored);
    }

    /** For the audit log. */
    String describe() {
        return "topic=%s tag=%s keys=%s properties=%s%s"
                .formatted(topic, tag, keys, properties, body == null ? "" : " body changed");
    }
}
