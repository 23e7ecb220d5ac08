package io.waystation.management.rpc;

import java.time.Duration;

/**
 * Declares a call between nodes. Requests and responses are records that travel as JSON. Unknown
 * fields are ignored, so a later release may add some.
 *
 * @param name unique, and the same in every release
 * @param timeout how long the caller waits for a response
 */
public record NodeCall<Q, R>(String name, Class<Q> request, Class<R> response, Duration timeout) {

    /** Declares a call with a timeout of 30 seconds. */
    public NodeCall(String name, Class<Q> request, Class<R> response) {
        this(name, request, response, Duration.ofSeconds(30));
    }
}
