package io.waystation.wire.body;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A string map in the form {@code {"table":{…}}}: the response body of GET_BROKER_RUNTIME_INFO and
 * GET_KVLIST_BY_NAMESPACE.
 */
public final class TextTable {

    private TextTable() {}

    public static byte[] encode(Map<String, String> table) {
        Map<String, String> copy = new LinkedHashMap<>(table);
        return JsonWriter.object(out -> out.textMap("table", copy));
    }

    /** Decodes the string map from a JSON body. Entries with a null value are omitted. */
    public static Map<String, String> decode(byte[] body) {
        return JsonReader.object(body).textMap("table");
    }
}
