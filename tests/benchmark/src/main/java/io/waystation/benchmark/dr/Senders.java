package io.waystation.benchmark.dr;

import io.waystation.benchmark.load.Bodies;
import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A load generator that sends with the Waystation client until it is closed. Thread-safe. */
final class Senders implements AutoCloseable {
    static final int BODY_BYTES = 1_000;

    private static final Bodies BODIES = new Bodies(BODY_BYTES);

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final String topic;
    private final Waystation client;
    private final Thread thread;
    private volatile boolean isClosed;

    /**
     * Starts sending at most {@code perSecond} messages per second. At most {@code inFlight} sends
     * are unacknowledged at any time.
     */
    Senders(String nameServers, int perSecond, int inFlight) {
        this(nameServers, Deployment.TOPIC, perSecond, inFlight);
    }

    Senders(String nameServers, String topic, int perSecond, int inFlight) {
        this.topic = topic;
        client = Waystation.connect(ClientOptions.of(nameServers));
        Producer producer = client.producer(ProducerOptions.group("load").timeoutMs(60_000));
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> send(producer, perSecond, new Semaphore(inFlight)));
    }

    private void send(Producer producer, int perSecond, Semaphore window) {
        long startNs = System.nanoTime();
        for (long sent = 0; !isClosed; sent++) {
            while (sent > (System.nanoTime() - startNs) / 1e9 * perSecond) {
                LockSupport.parkNanos(1_000_000);
            }
            window.acquireUninterruptibly();
            var _ =
                    producer.sendAsync(Message.of(topic, BODIES.next()))
                            .whenComplete((_, failure) -> {
                                (failure == null ? acknowledged : failed).incrementAndGet();
                                window.release();
                            });
        }
    }

    /**
     * Returns the number of acknowledged sends. Throws if any send has failed, because failures
     * would distort the results.
     */
    long acknowledged() {
        if (failed.get() > 0) {
            throw new IllegalStateException(failed + " sends failed");
        }
        return acknowledged.get();
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
