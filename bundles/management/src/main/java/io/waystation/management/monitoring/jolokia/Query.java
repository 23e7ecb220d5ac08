package io.waystation.management.monitoring.jolokia;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * A request that is allowed and well formed.
 *
 * @param isSearch whether it asks only for the names of the MBeans
 * @param attributes empty for all
 * @param isScalar whether it names its one attribute outside a list
 */
record Query(boolean isSearch, ObjectName name, List<String> attributes, boolean isScalar) {
    private static final int NAME_CHARS_MAX = 2_000;
    private static final int ATTRIBUTES_MAX = 100;

    /** Converts the path of a GET request, in which {@code !} escapes a character, to a POST's. */
    static JsonNode toBody(String path) {
        List<StringBuilder> segments = new ArrayList<>(List.of(new StringBuilder()));
        for (int i = path.startsWith("/") ? 1 : 0; i < path.length(); i++) {
            char next = path.charAt(i);
            if (next == '!' && i + 1 < path.length()) {
                segments.getLast().append(path.charAt(++i));
            } else if (next != '/') {
                segments.getLast().append(next);
            } else if (i + 1 < path.length()) {
                segments.add(new StringBuilder());
            }
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        List<String> fields = List.of("type", "mbean", "attribute", "path");
        for (int i = 0; i < Math.min(fields.size(), segments.size()); i++) {
            body.put(fields.get(i), segments.get(i).toString());
        }
        String attributes = body.path("attribute").asText();
        if (attributes.contains(",")) {
            List.of(attributes.split(",", -1)).forEach(body.putArray("attribute")::add);
        }
        return body;
    }

    /** Checks a request, or throws a {@link JolokiaException}. */
    static Query of(JsonNode request) {
        String type = request.path("type").asText().toLowerCase(Locale.ROOT);
        if (!type.equals("read") && !type.equals("search")) {
            throw JolokiaException.refused(
                    "Waystation's Jolokia is read-only: the type of a request must be read or"
                            + " search. Make changes with the HTTP API at /api/v1");
        }
        if (request.hasNonNull("target")) {
            throw JolokiaException.refused("Waystation is no proxy for other JMX servers");
        }
        if (!request.path("path").asText("").isEmpty()) {
            throw JolokiaException.invalid("No attribute has an inner path. Write !/ for a slash");
        }
        JsonNode attribute = request.path("attribute");
        List<JsonNode> attributes =
                attribute.isArray()
                        ? attribute.valueStream().toList()
                        : request.hasNonNull("attribute") ? List.of(attribute) : List.of();
        if (attributes.size() > ATTRIBUTES_MAX
                || !attributes.stream().allMatch(JsonNode::isTextual)) {
            throw JolokiaException.invalid(
                    "The field attribute must have at most " + ATTRIBUTES_MAX + " names");
        }
        return new Query(
                type.equals("search"),
                nameOf(request.path("mbean").asText("")),
                attributes.stream().map(JsonNode::asText).distinct().toList(),
                attribute.isTextual());
    }

    private static ObjectName nameOf(String text) {
        if (text.isEmpty() || text.length() > NAME_CHARS_MAX) {
            throw JolokiaException.invalid(
                    "The name of an MBean must have 1 to " + NAME_CHARS_MAX + " characters");
        }
        try {
            return new ObjectName(text);
        } catch (MalformedObjectNameException e) {
            throw JolokiaException.invalid("The name of the MBean is malformed: " + e.getMessage());
        }
    }
}
