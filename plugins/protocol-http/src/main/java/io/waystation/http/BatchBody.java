package io.waystation.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the JSON of a batch. Methods throw a {@code ProtocolException} for bad input. Stateless.
 */
final class BatchBody {
    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private static final List<String> FIELDS =
            List.of(
                    "body",
                    "bodyBase64",
                    "contentType",
                    "contentEncoding",
                    "tag",
                    "keys",
                    "orderingKey",
                    "priority",
                    "delaySeconds",
                    "deduplicationKey",
                    "properties");

    private BatchBody() {}

    /** Returns the elements of the field {@code messages}. */
    static List<JsonNode> entries(ByteBuffer body) {
        JsonNode root;
        try {
            root =
                    JSON.readTree(
                            body.array(), body.arrayOffset() + body.position(), body.remaining());
        } catch (IOException e) {
            throw Request.invalid(
                    "the body is not JSON: "
                            + (e instanceof JsonProcessingException json
                                    ? json.getOriginalMessage()
                                    : e.getMessage()));
        }
        JsonNode messages = root.path("messages");
        if (root.size() != 1
                || !messages.isArray()
                || messages.isEmpty()
                || messages.size() > Operations.BATCH_MAX) {
            throw Request.invalid(
                    "the body must have only the field messages, an array of 1 to "
                            + Operations.BATCH_MAX
                            + " objects");
        }
        return messages.valueStream().toList();
    }

    static Outgoing parse(JsonNode entry) {
        for (Map.Entry<String, JsonNode> field : entry.properties()) {
            if (!FIELDS.contains(field.getKey())) {
                throw Request.invalid(
                        "unknown field "
                                + field.getKey()
                                + "; a message has "
                                + String.join(", ", FIELDS));
            }
        }
        Map<String, String> properties = properties(entry.path("properties"));
        Outgoing.putPriority(
                properties, entry.has("priority") ? entry.get("priority").toString() : "");
        Outgoing.putIfSet(properties, Outgoing.CONTENT_TYPE, field(entry, "contentType"));
        Outgoing.putIfSet(properties, Outgoing.CONTENT_ENCODING, field(entry, "contentEncoding"));
        return new Outgoing(
                body(entry),
                field(entry, "tag"),
                keys(entry.path("keys")),
                field(entry, "orderingKey"),
                delaySeconds(entry.path("delaySeconds")),
                field(entry, "deduplicationKey"),
                properties);
    }

    private static ByteBuffer body(JsonNode entry) {
        if (entry.has("body") == entry.has("bodyBase64")) {
            throw Request.invalid("give either body or bodyBase64");
        }
        try {
            return ByteBuffer.wrap(
                    entry.has("body")
                            ? field(entry, "body").getBytes(StandardCharsets.UTF_8)
                            : Base64.getDecoder().decode(field(entry, "bodyBase64")));
        } catch (IllegalArgumentException e) {
            throw Request.invalid("bodyBase64 is not Base64");
        }
    }

    private static List<String> keys(JsonNode keys) {
        if (!keys.isMissingNode() && !keys.isArray()) {
            throw Request.invalid("keys must be an array");
        }
        return keys.valueStream().map(key -> text(key, "a key")).toList();
    }

    private static Map<String, String> properties(JsonNode object) {
        if (!object.isMissingNode() && !object.isObject()) {
            throw Request.invalid("properties must be an object");
        }
        Map<String, String> properties = new LinkedHashMap<>();
        object.forEachEntry((name, value) ->
                properties.put(
                        unicode(name, "a property's name"), text(value, "the property " + name)));
        return properties;
    }

    private static long delaySeconds(JsonNode value) {
        if (!value.isMissingNode() && (!value.isInt() || value.asInt() < 0)) {
            throw Request.invalid(
                    "delaySeconds must be a whole number from 0 to " + Outgoing.DELAY_SECONDS_MAX);
        }
        return value.asInt();
    }

    private static String field(JsonNode entry, String name) {
        return entry.has(name) ? text(entry.get(name), name) : "";
    }

    private static String text(JsonNode value, String name) {
        if (!value.isTextual()) {
            throw Request.invalid(name + " must be a string");
        }
        return unicode(value.asText(), name);
    }

    /** JSON can escape half of a surrogate pair, which UTF-8 would turn into a question mark. */
    private static String unicode(String text, String name) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw Request.invalid(name + " is not valid Unicode");
        }
        return text;
    }
}
