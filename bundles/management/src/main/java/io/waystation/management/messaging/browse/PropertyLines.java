package io.waystation.management.messaging.browse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.TextNode;

import io.waystation.management.core.state.JsonMappers;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Converts properties to lines of {@code name = value} and back, without loss. A name or value that
 * such a line would change is written as a JSON string.
 */
public final class PropertyLines {
    private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final Pattern LINE =
            Pattern.compile("(\\s*+" + QUOTED + "\\s*+|[^=]*+)=(.*)", Pattern.DOTALL);

    private PropertyLines() {}

    public static String format(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(each ->
                        quote(each.getKey(), each.getKey().contains("="))
                                + " = "
                                + quote(each.getValue(), false))
                .collect(Collectors.joining("\n"));
    }

    /** Returns whether each line is blank or has a property. */
    public static boolean isValid(String text) {
        return text.lines().allMatch(line -> line.isBlank() || LINE.matcher(line).matches());
    }

    /** Returns the properties of the valid lines. */
    public static Map<String, String> parse(String text) {
        Map<String, String> properties = new TreeMap<>();
        text.lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> properties.put(unquote(line.group(1)), unquote(line.group(2))));
        return properties;
    }

    private static String quote(String text, boolean isRequired) {
        boolean isPlain =
                text.equals(text.strip())
                        && !text.startsWith("\"")
                        && text.chars().noneMatch(Character::isISOControl);
        return isPlain && !isRequired ? text : TextNode.valueOf(text).toString();
    }

    private static String unquote(String written) {
        String text = written.strip();
        try {
            return text.matches(QUOTED) ? JsonMappers.STRICT.readValue(text, String.class) : text;
        } catch (JsonProcessingException notJson) {
            return text;
        }
    }
}
