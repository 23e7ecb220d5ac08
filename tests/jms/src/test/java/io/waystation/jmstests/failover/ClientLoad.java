package io.waystation.jmstests.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Producers and a consumer of Waystation's client, which record what they send and receive. */
final class ClientLoad implements AutoCloseable {
    private static final String TOPIC = "orders";
    private static final List<String> GROUPS = List.of("g1", "g2");
    private static final Duration SEND_INTERVAL = Duration.ofMillis(10);
    private static final int QUEUES = 2;
    private static final int IN_FLIGHT_MAX = 100;
    private static final int MESSAGES_PER_PHASE = 50;
    private static final int PULL_MESSAGES = 256;

    private final Waystation client;
    private final Producer producer;
    private final LoadThreads threads = new LoadThreads();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final Map<String, Semaphore> acknowledgements = new ConcurrentHashMap<>();
    private final Semaphore deliveries = new Semaphore(0);
    private volatile boolean isProducing = true;

    ClientLoad(String nameServers) {
        client = Waystation.connect(ClientOptions.of(nameServers));
        client.admin()
                .putTopic(
                        new TopicConfig(
                                TOPIC,
                                QUEUES,
                                QUEUES,
                                QueueData.PERM_READ | QueueData.PERM_WRITE,
                                false));
        GROUPS.forEach(group -> acknowledgements.put(group, new Semaphore(0)));
        producer = client.producer(ProducerOptions.group("shop"));
        client.consumer(
                ConsumerOptions.group("billing").subscribe(TOPIC).startFrom(StartFrom.earliest()),
                message -> {
                    delivered.add(message.text());
                    deliveries.release();
                });
        threads.start("blocking producer", () -> repeat(this::send));
        threads.start("pipelined producer", () -> repeat(this::sendAsync));
    }

    private int repeat(Runnable send) {
        while (isProducing) {
            try {
                send.run();
            } catch (WaystationException notAcknowledged) {
                // A send can time out during a failover. Its message need not be stored.
            }
            LockSupport.parkNanos(SEND_INTERVAL.toNanos());
        }
        return numbers.get();
    }

    private void send() {
        String body = nextBody();
        record(body, producer.send(Message.of(TOPIC, body)).queue());
    }

    private void sendAsync() {
        String body = nextBody();
        var result = producer.sendAsync(Message.of(TOPIC, body));
        inFlight.acquireUninterruptibly();
        var _ =
                result.thenAccept(receipt -> record(body, receipt.queue()))
                        .whenComplete((_, _) -> inFlight.release());
    }

    private String nextBody() {
        return Integer.toString(numbers.incrementAndGet());
    }

    private void record(String body, MessageQueue queue) {
        acknowledged.add(body);
        acknowledgements.get(queue.brokerName()).release();
    }

    /** Waits until every group has acknowledged further sends, and the consumer receives. */
    void awaitProgress() throws Exception {
        for (String group : GROUPS) {
            threads.await("sends to " + group, acknowledgements.get(group), MESSAGES_PER_PHASE);
        }
        threads.await("deliveries", deliveries, MESSAGES_PER_PHASE);
    }

    void stopAndAssertNothingIsLost() throws Exception {
        isProducing = false;
        threads.join();
        inFlight.acquire(IN_FLIGHT_MAX);
        Set<String> deliveredSoFar = Set.copyOf(delivered);
        Set<String> stored = readAll();
        assertEquals(List.of(), missing(acknowledged, stored), "acknowledged, but not stored");
        assertEquals(List.of(), missing(deliveredSoFar, stored), "delivered, but not stored");
        long startNs = System.nanoTime();
        while (!delivered.containsAll(acknowledged)
                && System.nanoTime() - startNs < TestCluster.LIMIT.toNanos()) {
            deliveries.drainPermits();
            boolean _ = deliveries.tryAcquire(1, TimeUnit.SECONDS);
        }
        assertEquals(
                List.of(), missing(acknowledged, delivered), "acknowledged, but not delivered");
        System.out.printf("%d of %d sends were acknowledged%n", acknowledged.size(), numbers.get());
    }

    private Set<String> readAll() {
        Set<String> bodies = new HashSet<>();
        Puller puller = client.puller("auditor");
        for (MessageQueue queue : puller.queues(TOPIC)) {
            long end = puller.maxOffset(queue);
            for (long offset = puller.minOffset(queue); offset < end; ) {
                PullResult result = puller.pull(queue, offset, "*", PULL_MESSAGES, 0);
                result.messages().forEach(message -> bodies.add(message.text()));
                offset = result.nextOffset();
            }
        }
        return bodies;
    }

    private static List<String> missing(Set<String> expected, Set<String> found) {
        return expected.stream().filter(body -> !found.contains(body)).sorted().toList();
    }

    @Override
    public void close() {
        isProducing = false;
        threads.close();
        client.close();
    }
}
