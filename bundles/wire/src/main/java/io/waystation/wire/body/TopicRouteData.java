package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The response body of GET_ROUTEINFO_BY_TOPIC: a topic's broker groups and queues. Clients compare
 * whole routes to detect changes, so the order of the lists must be stable.
 */
public final class TopicRouteData {

    private final List<BrokerData> brokers;
    private final List<QueueData> queues;
    private final @Nullable String orderTopicConf;

    public TopicRouteData(
            List<BrokerData> brokers, List<QueueData> queues, @Nullable String orderTopicConf) {
        this.brokers = Collections.unmodifiableList(new ArrayList<>(brokers));
        this.queues = Collections.unmodifiableList(new ArrayList<>(queues));
        this.orderTopicConf = orderTopicConf;
    }

    /** Decodes the response body of GET_ROUTEINFO_BY_TOPIC. */
    public static TopicRouteData decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        return new TopicRouteData(
                in.objects("brokerDatas", BrokerData::decode),
                in.objects("queueDatas", QueueData::decode),
                in.text("orderTopicConf"));
    }

    public byte[] encode() {
        return encode(true);
    }

    /** Returns the body with unquoted broker ids, which clients before 4.9.4 expect. */
    public byte[] encodeWithUnquotedIds() {
        return encode(false);
    }

    private byte[] encode(boolean quotesIds) {
        return JsonWriter.object(out ->
                out.objects("brokerDatas", brokers, (broker, in) -> broker.write(in, quotesIds))
                        .object("filterServerTable", none -> {})
                        .field("orderTopicConf", orderTopicConf)
                        .objects("queueDatas", queues, QueueData::write));
    }

    public List<BrokerData> brokers() {
        return brokers;
    }

    public List<QueueData> queues() {
        return queues;
    }

    /** Returns the ordered-topic configuration, such as {@code broker-a:4;broker-b:4}, or null. */
    public @Nullable String orderTopicConf() {
        return orderTopicConf;
    }
}
