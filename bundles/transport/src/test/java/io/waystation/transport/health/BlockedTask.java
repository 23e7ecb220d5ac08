package io.waystation.transport.health;

import java.util.concurrent.CompletableFuture;

/** A task that runs until the test releases it. */
final class BlockedTask {
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    void await() {
        started.complete(null);
        released.join();
    }

    void awaitStart() {
        started.join();
    }

    void release() {
        released.complete(null);
    }
}
