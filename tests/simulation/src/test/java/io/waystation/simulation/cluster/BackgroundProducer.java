package io.waystation.simulation.cluster;

import io.waystation.client.ClientOptions;
import io.waystation.client.Failure;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A producer that sends messages sequentially on a background thread until it is closed. */
final class BackgroundProducer implements AutoCloseable {
    private static final int TIMEOUT_MS = (int) TimeUnit.SECONDS.toMillis(ThreeBrokers.WAIT_S);

    private final Waystation client;
    private final Producer producer;
    private final String topic;
    private final String padding;
    private final int pauseMs;
    private final Thread thread;
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();
    private volatile boolean isClosed;

    BackgroundProducer(String nameServer, String topic) {
        this(nameServer, topic, 0, 0);
    }

    /**
     * Creates the producer and starts sending.
     *
     * @param padding the number of bytes appended to each message body
     * @param pauseMs the pause between two sends
     */
    BackgroundProducer(String nameServer, String topic, int padding, int pauseMs) {
        this.topic = topic;
        this.pauseMs = pauseMs;
        this.padding = incompressible(padding);
        client = Waystation.connect(ClientOptions.of(nameServer).routeRefreshMs(500));
        producer = client.producer(ProducerOptions.group("P").timeoutMs(TIMEOUT_MS));
        thread = Thread.ofPlatform().name("sending").start(this::send);
    }

    private static String incompressible(int length) {
        return new Random(length)
                .ints(length, 'A', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private void send() {
        for (int i = 0; !isClosed; i++) {
            String body = "message " + i;
            try {
                SendReceipt receipt = producer.send(Message.of(topic, body + padding));
                add(acknowledged, body + " at " + receipt.offset());
            } catch (WaystationException e) {
                add(failed, body + ": " + e);
                if (e.failure() == Failure.CLOSED) {
                    return;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
    }

    private synchronized void add(List<String> results, String result) {
        results.add(result);
    }

    /**
     * Returns the messages acknowledged so far, each formatted as {@code "<body> at <offset>"}
     * without the padding.
     */
    synchronized List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    synchronized List<String> failed() {
        return List.copyOf(failed);
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        thread.join();
        producer.close();
        client.close();
    }
}
