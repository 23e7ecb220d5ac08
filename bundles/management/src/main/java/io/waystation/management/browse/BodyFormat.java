package io.waystation.management.browse;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringWriter;

/** Formats message bodies for display. */
public final class BodyFormat {
    private static final JsonMapper JSON = new JsonMapper();

    private BodyFormat() {}

    /**
     * Indents a JSON object or array, keeping numbers and duplicate keys as written. Other text is
     * returned unchanged.
     */
    public static String indent(String body) {
        if (!body.startsWith("{") && !body.startsWith("[")) {
            return body;
        }
        StringWriter out = new StringWriter();
        try (JsonParser parser = JSON.createParser(body);
                JsonGenerator generator =
                        JSON.writerWithDefaultPrettyPrinter().createGenerator(out)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken().isNumeric()) {
                    generator.writeNumber(parser.getText());
                } else {
                    generator.copyCurrentEvent(parser);
                }
            }
        } catch (IOException notJson) {
            return body;
        }
        return out.toString();
    }

    /** Formats a hexadecimal string as space-separated bytes, 16 per line. */
    public static String hexDump(String hex) {
        return hex.replaceAll("..", "$0 ").replaceAll("(.{47}) ", "$1\n");
    }
}
