package io.waystation.drill;

import io.waystation.client.Consumer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The drill's workload: producers and a consumer that record every operation in the history. The
 * ordered producers send one message at a time with an ordering key, and the pipelined producer
 * keeps many in flight. The send rate is limited, so producers do not burst after an outage.
 */
final class Workload implements AutoCloseable {

    /** The client type of the ordered producers, as shown in the report. */
    static final String ORDERED = "ordered";

    static final String PIPELINED = "pipelined";

    private static final int ORDERED_PRODUCERS = 4;
    private static final int IN_FLIGHT_MAX = 1_000;
    private static final int BODY_LENGTH = 256;
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

    private final Waystation client;
    private final String topic;
    private final History history;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
    private final List<Thread> threads = new ArrayList<>();
    private final Producer producer;
    private final Consumer consumer;
    private final long periodNs;
    private volatile boolean stopped;

    /**
     * Starts the producers and the consumer.
     *
     * @param ratePerSecond the total send rate of the built-in producers; the pipelined producer
     *     sends half of it
     * @param externalProducers third-party producers by client type; each sends at the rate of one
     *     ordered producer
     */
    Workload(
            Waystation client,
            String topic,
            History history,
            int ratePerSecond,
            Map<String, ExternalProducer> externalProducers) {
        this.client = client;
        this.topic = topic;
        this.history = history;
        periodNs = TimeUnit.SECONDS.toNanos(1) * 2 / ratePerSecond;
        consumer =
                client.consumer(
                        ConsumerOptions.group("drill-consumers")
                                .subscribe(topic)
                                .startFrom(StartFrom.earliest()),
                        this::receive);
        producer = client.producer(ProducerOptions.group("drill-producers"));
        run(PIPELINED, periodNs, this::sendPipelined);
        long orderedNs = periodNs * ORDERED_PRODUCERS;
        orderedNames().forEach(name -> run(name, orderedNs, this::sendAndWait));
        externalProducers.forEach(
                (kind, other) -> run(kind, orderedNs, label -> sendExternal(other, label)));
    }

    private static List<String> orderedNames() {
        return IntStream.range(0, ORDERED_PRODUCERS).mapToObj(i -> ORDERED + i).toList();
    }

    /** Returns the names of the producers whose messages must be stored in send order. */
    static Set<String> ordered() {
        return orderedNames().stream().collect(Collectors.toSet());
    }

    /** Returns the client type of the producer that sent a message. */
    static String clientType(MessageLabel label) {
        return label.producer().startsWith(ORDERED) ? ORDERED : label.producer();
    }

    private interface Sender {
        void send(MessageLabel label);
    }

    private void run(String name, long intervalNs, Sender sender) {
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .name("load " + name)
                        .start(() -> sendAll(name, intervalNs, sender)));
    }

    private void sendAll(String name, long intervalNs, Sender sender) {
        long nextNs = System.nanoTime();
        for (long sequence = 0; !stopped && history.hasRoom(); sequence++) {
            sender.send(new MessageLabel(name, sequence));
            // Do not catch up in a burst after an outage has delayed sends.
            nextNs = Math.max(nextNs + intervalNs, System.nanoTime() - intervalNs);
            for (long leftNs = intervalNs; leftNs > 0; leftNs = nextNs - System.nanoTime()) {
                LockSupport.parkNanos(leftNs);
            }
        }
    }

    private void sendAndWait(MessageLabel label) {
        Message message =
                Message.of(topic, label.body(BODY_LENGTH)).withOrderingKey(label.producer());
        Send send = history.begin(label);
        try {
            history.end(acknowledged(send, producer.send(message)));
        } catch (WaystationException e) {
            history.end(send.failed(e.mayHaveHappened(), System.nanoTime()));
        }
    }

    private void sendExternal(ExternalProducer other, MessageLabel label) {
        Send send = history.begin(label);
        try {
            MessageLocation location = other.send(topic, label.body(BODY_LENGTH));
            history.end(send.acknowledged(location, true, System.nanoTime()));
        } catch (RuntimeException notAcknowledged) {
            history.end(send.failed(true, System.nanoTime()));
        }
    }

    private void sendPipelined(MessageLabel label) {
        inFlight.acquireUninterruptibly();
        Send send = history.begin(label);
        try {
            var _ =
                    producer.sendAsync(Message.of(topic, label.body(BODY_LENGTH)))
                            .whenComplete((receipt, failure) -> onResponse(send, receipt, failure));
        } catch (WaystationException e) {
            onResponse(send, null, e);
        }
    }

    private void onResponse(Send send, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
        inFlight.release();
        if (receipt != null) {
            history.end(acknowledged(send, receipt));
        } else {
            boolean mayHaveHappened =
                    !(failure instanceof WaystationException known) || known.mayHaveHappened();
            history.end(send.failed(mayHaveHappened, System.nanoTime()));
        }
    }

    private static Send acknowledged(Send send, SendReceipt receipt) {
        return send.acknowledged(
                location(receipt.queue(), receipt.offset()), receipt.resent(), System.nanoTime());
    }

    private void receive(ReceivedMessage message) {
        history.received(observe(message));
    }

    static ObservedMessage observe(ReceivedMessage message) {
        return new ObservedMessage(
                MessageLabel.ofBody(message.text()),
                location(message.queue(), message.offset()),
                System.nanoTime());
    }

    private static MessageLocation location(MessageQueue queue, long offset) {
        return new MessageLocation(queue.brokerName(), queue.queueId(), offset);
    }

    /** Stops the producers and waits for their last responses. The consumer keeps running. */
    void stopSending() {
        stopped = true;
        try {
            for (Thread thread : threads) {
                thread.join(JOIN_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.close();
    }

    @Override
    public void close() {
        stopSending();
        consumer.close();
        client.close();
    }
}
