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

    /** Returns what clients connect to: name servers, a gRPC endpoint or a URL. */
    String address();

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
