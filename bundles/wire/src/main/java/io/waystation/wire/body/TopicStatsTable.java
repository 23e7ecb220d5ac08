package io.waystation.wire.body;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The response body of GET_TOPIC_STATS_INFO: the offset range of each queue of a topic. */
public final class TopicStatsTable {

    private static final String FIELD = "offsetTable";
    private static final String PUT_TPS = "topicPutTps";

    private final double putTps;
    private final Map<MessageQueue, TopicOffset> queues;

    /**
     * Creates the statistics.
     *
     * @param putTps the topic's incoming rate, in messages per second
     */
    public TopicStatsTable(double putTps, Map<MessageQueue, TopicOffset> queues) {
        this.putTps = putTps;
        this.queues = Collections.unmodifiableMap(new LinkedHashMap<>(queues));
    }

    /** Decodes the response body of GET_TOPIC_STATS_INFO. */
    public static TopicStatsTable decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        return new TopicStatsTable(
                in.doubleValue(PUT_TPS, 0),
                in.queueMap(FIELD, value -> TopicOffset.decode(JsonObject.cast(value, FIELD))));
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.queueMap(FIELD, queues, (value, in) -> in.inObject(value::write))
                        .field(PUT_TPS, putTps));
    }

    /** Returns the incoming rate in messages per second; 0 from brokers before 5.0. */
    public double putTps() {
        return putTps;
    }

    public Map<MessageQueue, TopicOffset> queues() {
        return queues;
    }
}
