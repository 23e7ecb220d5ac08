package io.waystation.system.client;

import java.util.Map;
import java.util.Set;

/** The administrative operations of RocketMQ's tools library. */
public interface Admin extends AutoCloseable {

    Route route(String topic);

    Set<String> topics();

    /**
     * Returns the replica addresses of each broker group, keyed by group name and then by broker
     * id.
     */
    Map<String, Map<Long, String>> brokers();

    /** Returns the names of the broker groups in each cluster, keyed by cluster name. */
    Map<String, Set<String>> clusters();

    /**
     * Creates or updates a topic on one broker.
     *
     * @param permission a bit mask: 2 for write, 4 for read
     */
    void putTopic(String brokerAddress, String topic, int queues, int permission);

    /**
     * Switches a consumer group from pull mode to POP mode for a topic. In POP mode, the broker
     * tracks each delivery. Requires a 5.x client.
     */
    void enablePop(String brokerAddress, String topic, String group);

    /**
     * Returns a consumer group's lag on a topic in messages, based on the offsets committed on the
     * server.
     */
    long lag(String group, String topic);

    @Override
    void close();
}
