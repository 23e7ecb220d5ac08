package io.waystation.launcher.cli;

import io.waystation.client.ReceivedMessage;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Formats a message as a JSON object. Stateless. */
public final class MessageText {

    private MessageText() {}

    public static String json(ReceivedMessage message) {
        return Json.of(fields(message));
    }

    /** Returns the message's fields in display order, with the body last. */
    public static Map<String, Object> fields(ReceivedMessage message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", message.topic());
        fields.put("queueId", message.queue().queueId());
        fields.put("offset", message.offset());
        fields.put("id", message.id());
        fields.put("brokerId", message.brokerMessageId());
        fields.put("tag", Objects.requireNonNullElse(message.tag(), ""));
        fields.put("keys", String.join(" ", message.keys()));
        fields.put("attempt", message.attempt());
        fields.put("born", Instant.ofEpochMilli(message.bornAtMs()).toString());
        fields.put("stored", Instant.ofEpochMilli(message.storedAtMs()).toString());
        fields.put("body", message.text());
        return fields;
    }
}
