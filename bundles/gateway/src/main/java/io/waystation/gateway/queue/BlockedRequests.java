package io.waystation.gateway.queue;

import io.waystation.wire.jms.JmsFields;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Repeats a request with messages while it is refused, with growing pauses. */
@SuppressWarnings("FutureReturnValueIgnored")
final class BlockedRequests {
    private static final long PAUSE_MS_MIN = 10;
    private static final long PAUSE_MS_MAX = 500;

    private final HomeLink link;

    BlockedRequests(HomeLink link) {
        this.link = link;
    }

    /**
     * Makes the first attempt, and returns the outcome of the last.
     *
     * @param attempt receives how many milliseconds the request has waited
     * @param waitsAfter whether a refusal is followed by another attempt
     */
    CompletableFuture<JmsFields> repeat(
            LongFunction<CompletableFuture<JmsFields>> attempt, Predicate<Throwable> waitsAfter) {
        CompletableFuture<JmsFields> result = new CompletableFuture<>();
        attempt(attempt, waitsAfter, System.nanoTime(), result);
        return result;
    }

    private void attempt(
            LongFunction<CompletableFuture<JmsFields>> attempt,
            Predicate<Throwable> waitsAfter,
            long startNs,
            CompletableFuture<JmsFields> result) {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        Calls.start(() -> attempt.apply(waitedMs))
                .whenComplete((response, thrown) -> {
                    if (thrown == null) {
                        result.complete(response);
                    } else if (waitsAfter.test(thrown)) {
                        link.after(
                                Math.clamp(waitedMs / 10, PAUSE_MS_MIN, PAUSE_MS_MAX),
                                () -> attempt(attempt, waitsAfter, startNs, result));
                    } else {
                        result.completeExceptionally(thrown);
                    }
                });
    }
}
