package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.ObjectMapper;

import java.util.Map;

/** Formats the output of {@code --json}. Thread-safe. */
public final class Json {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    /** Returns the fields as a JSON object on one line. */
    public static String of(Map<String, Object> fields) {
        return MAPPER.valueToTree(fields).toString();
    }
}
