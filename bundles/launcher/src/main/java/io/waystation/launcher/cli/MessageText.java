package io.waystation.launcher.cli;

import io.waystation.client.ReceivedMessage;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** A message as one JSON object. Stateless. */
public final class MessageText {

    private MessageText() {}

    public static String json(ReceivedMessage message) {
        return Json.of(facts(message));
    }

    /** What there is to say of a message, its body last. */
    public static Map<String, Object> facts(ReceivedMessage message) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("topic", message.topic());
        facts.put("queueId", message.queue().queueId());
        facts.put("offset", message.offset());
        facts.put("id", message.id());
        facts.put("brokerId", message.brokerMessageId());
        facts.put("tag", Objects.requireNonNullElse(message.tag(), ""));
        facts.put("keys", String.join(" ", message.keys()));
        facts.put("attempt", message.attempt());
        facts.put("born", Instant.ofEpochMilli(message.bornAtMs()).toString());
        facts.put("stored", Instant.ofEpochMilli(message.storedAtMs()).toString());
        facts.put("body", message.text());
        return facts;
    }
}
