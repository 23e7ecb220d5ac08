package io.waystation.benchmark.load;

/** A client library, with a public constructor that takes a {@link Target}. Not thread-safe. */
public interface Driver extends AutoCloseable {
    String SEND_TOPIC = "T-send";
    String BACKLOG_TOPIC = "T-backlog";
    String LATENCY_TOPIC = "T-latency";

    /** Sends one message, and throws if the servers do not accept it yet. */
    void probe() throws Exception;

    Workload workload(Mode mode) throws Exception;

    @Override
    void close();
}
