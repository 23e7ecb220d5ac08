package io.waystation.benchmark.servers;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Server processes with empty stores. Closing kills them and deletes their data. Not thread-safe.
 */
public interface Servers extends AutoCloseable {
    /** The number of queues of a topic in each broker group. */
    int QUEUES = 8;

    /** Starts the processes, and creates the topics and any client user. */
    void start(List<String> topics) throws Exception;

    /**
     * Returns what clients connect to: name servers, an endpoint or a URL.
     *
     * @param protocol one of those for which the servers were created
     */
    String address(String protocol);

    /** Returns the address of a queue, after creating it if the servers do not do so on demand. */
    default String queue(String name) {
        return name;
    }

    /** Returns whether writes can begin some time after the load that causes them. */
    default boolean defersWrites() {
        return true;
    }

    /** Returns the certificate that clients trust, or null without TLS. */
    default @Nullable Path authority() {
        return null;
    }

    /** Returns the ids of all processes, including name servers and proxies. */
    List<Long> pids();

    /**
     * Waits for replicas that lag, and fails if the servers run with less than their guarantees.
     */
    default void awaitReplicas() throws IOException {}

    @Override
    void close();
}
