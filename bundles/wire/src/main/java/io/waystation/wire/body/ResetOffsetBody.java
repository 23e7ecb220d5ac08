package io.waystation.wire.body;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The new offsets by queue: the request body of RESET_CONSUMER_CLIENT_OFFSET and the response body
 * of INVOKE_BROKER_TO_RESET_OFFSET.
 */
public final class ResetOffsetBody {

    private static final String FIELD = "offsetTable";

    private final Map<MessageQueue, Long> offsets;

    public ResetOffsetBody(Map<MessageQueue, Long> offsets) {
        this.offsets = Collections.unmodifiableMap(new LinkedHashMap<>(offsets));
    }

    /** Decodes a JSON body that maps queues to their new offsets. */
    public static ResetOffsetBody decode(byte[] body) {
        return new ResetOffsetBody(
                JsonReader.object(body).queueMap(FIELD, value -> JsonObject.toLong(value, FIELD)));
    }

    public byte[] encode() {
        return JsonWriter.object(
                out -> out.queueMap(FIELD, offsets, (value, in) -> in.number(value)));
    }

    /**
     * Encodes the offsets in the format that the C++ client reads: standard JSON with a list of
     * queues.
     */
    public byte[] encodeAsList() {
        return JsonWriter.object(
                out -> out.objects(FIELD, offsets.entrySet(), ResetOffsetBody::write));
    }

    private static void write(Map.Entry<MessageQueue, Long> entry, JsonWriter out) {
        entry.getKey().write(out);
        out.field("offset", entry.getValue().longValue());
    }

    public Map<MessageQueue, Long> offsets() {
        return offsets;
    }
}
