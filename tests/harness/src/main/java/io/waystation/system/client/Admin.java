package io.waystation.system.client;

import java.util.Map;
import java.util.Set;

/** The administrator's calls of the client's tools. */
public interface Admin extends AutoCloseable {

    Route route(String topic);

    Set<String> topics();

    /** The cluster's broker groups: name to (id to address). */
    Map<String, Map<Long, String>> brokers();

    /** Cluster names with the names of their broker groups. */
    Map<String, Set<String>> clusters();

    /**
     * Makes or changes a topic on one broker.
     *
     * @param permission 2 write + 4 read
     */
    void putTopic(String brokerAddress, String topic, int queues, int permission);

    /** Says that a consumer group asks for a topic's messages by POP; 5.x only. */
    void askByPop(String brokerAddress, String topic, String group);

    /** How many messages of a topic a group has still to consume, by the offsets at the server. */
    long lag(String group, String topic);

    @Override
    void close();
}
