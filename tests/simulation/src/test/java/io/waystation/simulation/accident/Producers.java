package io.waystation.simulation.accident;

import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.ResponseCode;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends directly to every running broker, ignoring the routes, so that any node that accepts writes
 * is detected. Thread-safe.
 */
final class Producers implements AutoCloseable {
    static final String TOPIC = "T";

    private static final int TIMEOUT_MS = 5_000;
    private static final Duration PAUSE = Duration.ofMillis(80);
    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(300);
    private static final int SMALL_BYTES = 64;
    private static final int LARGE_BYTES = 100 << 10;

    private final Deployment deployment;
    private final MessageLedger ledger;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final AtomicInteger largeMessagesDue = new AtomicInteger();
    private volatile boolean isPaused;
    private volatile boolean isClosed;

    Producers(Deployment deployment, MessageLedger ledger) {
        this.deployment = deployment;
        this.ledger = ledger;
        deployment.layout.brokers().forEach(this::add);
    }

    /** Starts sending to a node. */
    void add(String node) {
        threads.add(Thread.ofPlatform().daemon().start(() -> run(node)));
    }

    /** Pauses or resumes the producers, and returns whether they were paused before this call. */
    boolean setPaused(boolean paused) {
        boolean previous = isPaused;
        isPaused = paused;
        return previous;
    }

    /** Makes the next few messages large enough that together they fill a log segment. */
    void fillSegment() {
        largeMessagesDue.set(12);
    }

    boolean isFilling() {
        return largeMessagesDue.get() > 0;
    }

    private void run(String node) {
        while (!isClosed) {
            try {
                NodeApi incarnation = deployment.node(node).api();
                try (RawClient client = deployment.connect(node, TIMEOUT_MS)) {
                    while (!isClosed) {
                        boolean isSent = !isPaused && send(node, incarnation, client);
                        LockSupport.parkNanos((isSent ? PAUSE : PAUSE_AFTER_ERROR).toNanos());
                    }
                }
            } catch (Exception unreachable) {
                LockSupport.parkNanos(PAUSE_AFTER_ERROR.toNanos());
            }
        }
    }

    private boolean send(String node, NodeApi incarnation, RawClient client) throws Exception {
        int message = ledger.nextMessage();
        String body = MessageLedger.body(message, isFilling() ? LARGE_BYTES : SMALL_BYTES);
        long sentNs = System.nanoTime();
        int code = client.send(TOPIC, body).code();
        // Discard the response if the node was killed in the meantime. A simulated kill takes the
        // disk image first and stops the node afterwards, so a late acknowledgement may refer to a
        // message that is not in the image.
        if (deployment.node(node).api() != incarnation) {
            throw new IllegalStateException(node + " has been restarted");
        }
        if (code == ResponseCode.SUCCESS) {
            ledger.acknowledged(
                    new MessageLedger.Acknowledgement(message, node, sentNs, System.nanoTime()));
            largeMessagesDue.updateAndGet(due -> Math.max(0, due - 1));
        }
        return code == ResponseCode.SUCCESS;
    }

    @Override
    public void close() {
        isClosed = true;
        threads.forEach(Thread::interrupt);
    }
}
