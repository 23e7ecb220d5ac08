package io.waystation.jmstests.backpressure;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs the clients of a test, each on its own thread. */
final class Background {
    interface Action {
        void run() throws Exception;
    }

    private Background() {}

    static CompletableFuture<Void> start(Action action) {
        CompletableFuture<Void> outcome = new CompletableFuture<>();
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        action.run();
                        outcome.complete(null);
                    } catch (Exception | AssertionError e) {
                        outcome.completeExceptionally(e);
                    }
                });
        return outcome;
    }

    /** Closes a client whose close may wait for a full destination. */
    static void close(AutoCloseable client) {
        var _ = start(client::close);
    }

    /** Waits for all clients, and fails if one has failed or is still running at the deadline. */
    static void finish(Collection<CompletableFuture<Void>> clients, Duration limit) {
        CompletableFuture.allOf(clients.toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null)
                .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        List<Throwable> failures =
                clients.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(CompletableFuture::exceptionNow)
                        .toList();
        long stuck = clients.stream().filter(client -> !client.isDone()).count();
        if (!failures.isEmpty() || stuck > 0) {
            throw new AssertionError(
                    "Of %d clients, %d failed and %d are stuck"
                            .formatted(clients.size(), failures.size(), stuck),
                    failures.isEmpty() ? null : failures.getFirst());
        }
    }
}
