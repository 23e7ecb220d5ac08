package io.waystation.system.client;

import java.util.List;
import java.util.Map;

/** A topic's route as the name server gave it. */
public record Route(List<Broker> brokers, List<Queues> queues) {

    /** A broker group and the addresses of its replicas, by id; 0 is the master. */
    public record Broker(String cluster, String name, Map<Long, String> addresses) {}

    /** How many queues of the topic a broker group has and what may be done to them. */
    public record Queues(String broker, int read, int write, int permission) {}
}
