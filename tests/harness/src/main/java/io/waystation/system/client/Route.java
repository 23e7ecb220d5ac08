package io.waystation.system.client;

import java.util.List;
import java.util.Map;

/** A topic's route as returned by the name server. */
public record Route(List<Broker> brokers, List<Queues> queues) {

    /** A broker group and the addresses of its replicas, by id; 0 is the master. */
    public record Broker(String cluster, String name, Map<Long, String> addresses) {}

    /** The queue counts and permissions of the topic on one broker group. */
    public record Queues(String broker, int read, int write, int permission) {}
}
