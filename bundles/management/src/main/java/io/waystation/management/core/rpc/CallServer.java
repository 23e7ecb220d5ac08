package io.waystation.management.core.rpc;

import java.util.function.Function;

/** Serves the calls of other nodes on behalf of one feature. Thread-safe. */
public interface CallServer {
    /** Serves a call until the feature stops. */
    <Q, R> void serve(NodeCall<Q, R> call, Function<Q, R> handler);
}
