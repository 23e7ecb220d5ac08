package io.waystation.management.rpc;

import java.time.Duration;

/**
 * Declares a call between nodes. Requests and responses are records that travel as JSON. Unknown
 * fields are ignored, so a later release may add some.
 *
 * @param name unique, and the same in every release
 * @param timeout how long the caller waits for a response
 * @param requiresSecret whether other nodes are refused while {@code cluster.secret} is empty
 */
public record NodeCall<Q, R>(
        String name,
        Class<Q> request,
        Class<R> response,
        Duration timeout,
        boolean requiresSecret) {

    /** Declares a call that only authenticated nodes may make. */
    public NodeCall(String name, Class<Q> request, Class<R> response, Duration timeout) {
        this(name, request, response, timeout, true);
    }

    /** Declares such a call with a timeout of 30 seconds. */
    public NodeCall(String name, Class<Q> request, Class<R> response) {
        this(name, request, response, Duration.ofSeconds(30));
    }

    /** Returns this call for use without a secret. It must change nothing and reveal no secret. */
    public NodeCall<Q, R> readOnly() {
        return new NodeCall<>(name, request, response, timeout, false);
    }
}
