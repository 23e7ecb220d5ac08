package io.waystation.wire.body;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The response body of GET_CONSUME_STATS: a consumer group's progress in each queue. */
public final class ConsumeStats {

    private static final String FIELD = "offsetTable";

    private final double consumeTps;
    private final Map<MessageQueue, ConsumeOffset> queues;

    public ConsumeStats(double consumeTps, Map<MessageQueue, ConsumeOffset> queues) {
        this.consumeTps = consumeTps;
        this.queues = Collections.unmodifiableMap(new LinkedHashMap<>(queues));
    }

    /** Decodes the response body of GET_CONSUME_STATS. */
    public static ConsumeStats decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        return new ConsumeStats(
                in.doubleValue("consumeTps", 0),
                in.queueMap(FIELD, value -> ConsumeOffset.decode(JsonObject.cast(value, FIELD))));
    }

    public byte[] encode() {
        return JsonWriter.object(this::write);
    }

    void write(JsonWriter out) {
        out.field("consumeTps", consumeTps)
                .queueMap(FIELD, queues, (value, in) -> in.inObject(value::write));
    }

    /** Returns the consumption rate in messages per second. */
    public double consumeTps() {
        return consumeTps;
    }

    public Map<MessageQueue, ConsumeOffset> queues() {
        return queues;
    }
}
