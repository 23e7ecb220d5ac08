package io.waystation.jmstests.backpressure;

import static io.waystation.jmstests.backpressure.BackPressureFixture.KB;
import static io.waystation.jmstests.backpressure.BackPressureFixture.WAIT;
import static io.waystation.jmstests.backpressure.BackPressureFixture.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends as fast as the node allows, with bodies that are too small to wait on the disk. */
final class Flood {
    private static final Duration STANDSTILL = Duration.ofSeconds(1);

    private final AtomicInteger sent = new AtomicInteger();
    private final CompletableFuture<Void> sending;
    private volatile boolean hasEnded;

    Flood(Sender sender) {
        sending =
                Background.start(() -> {
                    while (!hasEnded) {
                        sender.send(Integer.toString(sent.get()), 10 * KB);
                        sent.incrementAndGet();
                    }
                });
    }

    /** Waits until the sockets' buffers are full. */
    void awaitPause() {
        AtomicInteger before = new AtomicInteger(-1);
        await().pollInterval(STANDSTILL).until(() -> before.getAndSet(sent.get()) == sent.get());
    }

    /** Waits for the send that is blocked, and returns the number of all. */
    int end() {
        hasEnded = true;
        Background.finish(List.of(sending), WAIT);
        return sent.get();
    }
}
