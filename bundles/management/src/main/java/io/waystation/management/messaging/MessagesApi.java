package io.waystation.management.messaging;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;

import java.util.List;
import java.util.Map;

/** The HTTP routes for messages. The name in the path is the topic. */
public record MessagesApi(Messages messages) {

    record Sent(String id) {}

    @Endpoint(route = "POST /messages/{name}", action = "SEND_MESSAGE", summary = "Sends a message")
    Sent send(
            String name,
            @Default("") String tag,
            @Default("") String key,
            @Default("") String body,
            @Default("") Map<String, String> userProperties) {
        List<String> keys = key.isEmpty() ? List.of() : List.of(key);
        MessageDraft draft = new MessageDraft(name, tag, keys, userProperties, body);
        return new Sent(messages.send(draft));
    }

    @Endpoint(
            route = "POST /messages/{name}/{id}/resend",
            action = "RESEND_MESSAGE",
            summary = "Resends a message; a dead letter returns to its original topic")
    Sent resend(String name, String id) {
        FoundMessage stored = find(name, id);
        return new Sent(messages.resend(stored, MessageDraft.copyOf(stored)));
    }

    private FoundMessage find(String topic, String id) {
        return messages.byId(topic, id).stream()
                .findFirst()
                .orElseThrow(() -> ManagementException.notFound("message", id));
    }
}
