package io.waystation.management.core.connect;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Runs blocking broker requests with bounded concurrency. */
public final class Requests {
    /**
     * Maximum number of concurrent requests. It is low because one response can take several MiB.
     */
    private static final int CONCURRENCY = 8;

    private Requests() {}

    /**
     * Runs the request for each input concurrently. Returns the results in input order, or throws
     * the first failure.
     */
    public static <T, R> List<R> map(Collection<T> inputs, Function<T, R> request) {
        return inputs.stream()
                .gather(Gatherers.mapConcurrent(CONCURRENCY, Omissions.inherited(request)))
                .toList();
    }
}
