package io.waystation.drlink.net;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action unless it is closed in time. A read timeout cannot replace it, because a peer
 * restarts that timeout with each byte, and writes have none. Not thread-safe.
 */
final class Deadline implements AutoCloseable {
    private final long timeoutMs;
    private final Runnable onExpiry;
    private CompletableFuture<Boolean> isMet;

    Deadline(long timeoutMs, Runnable onExpiry) {
        this.timeoutMs = timeoutMs;
        this.onExpiry = onExpiry;
        isMet = start(timeoutMs, onExpiry);
    }

    private static CompletableFuture<Boolean> start(long timeoutMs, Runnable onExpiry) {
        CompletableFuture<Boolean> isMet = new CompletableFuture<>();
        var _ =
                isMet.completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                        .thenAccept(inTime -> {
                            if (!inTime) {
                                onExpiry.run();
                            }
                        });
        return isMet;
    }

    void restart() {
        close();
        isMet = start(timeoutMs, onExpiry);
    }

    @Override
    public void close() {
        isMet.complete(true);
    }
}
