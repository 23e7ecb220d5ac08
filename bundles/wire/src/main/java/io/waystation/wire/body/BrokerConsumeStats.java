package io.waystation.wire.body;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The response body of GET_BROKER_CONSUME_STATS: the lag of every consumer group on a broker. */
public final class BrokerConsumeStats {

    private final String brokerAddress;
    private final Map<String, List<ConsumeStats>> groups = new LinkedHashMap<>();
    private long totalLag;

    /**
     * Creates an empty body.
     *
     * @param brokerAddress {@code host:port}
     */
    public BrokerConsumeStats(String brokerAddress) {
        this.brokerAddress = brokerAddress;
    }

    /** Adds a group's statistics for one topic. */
    public BrokerConsumeStats add(String group, ConsumeStats ofTopic) {
        groups.computeIfAbsent(group, name -> new ArrayList<>()).add(ofTopic);
        for (ConsumeOffset each : ofTopic.queues().values()) {
            totalLag += Math.max(0, each.brokerOffset() - each.consumerOffset());
        }
        return this;
    }

    public byte[] encode() {
        List<Map.Entry<String, List<ConsumeStats>>> each = new ArrayList<>(groups.entrySet());
        return JsonWriter.object(out ->
                out.field("brokerAddr", brokerAddress)
                        .objects(
                                "consumeStatsList",
                                each,
                                (group, in) ->
                                        in.objects(
                                                group.getKey(),
                                                group.getValue(),
                                                ConsumeStats::write))
                        .field("totalDiff", totalLag)
                        .field("totalInflightDiff", 0));
    }
}
