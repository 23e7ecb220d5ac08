package io.waystation.launcher.cli;

import java.util.Map;
import java.util.stream.Collectors;

/** Writes a flat JSON object: all that {@code status} needs. */
public final class Json {

    private Json() {}

    /**
     * @param facts values are {@code Boolean}, {@code Number} or text
     */
    public static String of(Map<String, Object> facts) {
        return facts.entrySet().stream()
                .map(fact -> quote(fact.getKey()) + ":" + value(fact.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String value(Object value) {
        return value instanceof Boolean || value instanceof Number
                ? value.toString()
                : quote(value.toString());
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c < ' ') {
                quoted.append(String.format("\\u%04x", (int) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
