package io.waystation.management.messaging;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.IgnoredFields;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The HTTP routes for messages. The name in the path is the topic. */
public record MessagesApi(Messages messages) {

    record Sent(String id) {}

    record Accepted(String id, List<String> ignoredFields) {}

    @Endpoint(
            route = "POST /messages/{name}",
            action = "SEND_MESSAGE",
            summary = "Sends a message",
            lenient = true)
    Accepted send(
            String name,
            @Default("") String tag,
            @Default("") String key,
            @Nullable String body,
            @Default("") Map<String, String> userProperties,
            IgnoredFields ignored) {
        if (body == null && !ignored.names().isEmpty()) {
            // The request is most likely the payload itself, which would be lost.
            throw Reason.INVALID
                    .because(
                            "MESSAGE_BODY_MISSING",
                            "The field \"body\" is missing, and the fields {0} are unknown. Put the"
                                    + " content of the message in \"body\", as a string",
                            ignored.names())
                    .at("body");
        }
        List<String> keys = key.isEmpty() ? List.of() : List.of(key);
        MessageDraft draft =
                new MessageDraft(
                        name, tag, keys, userProperties, Objects.requireNonNullElse(body, ""));
        return new Accepted(messages.send(draft), ignored.names());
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
