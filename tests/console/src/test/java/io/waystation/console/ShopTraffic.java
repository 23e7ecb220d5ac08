package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;

import org.awaitility.Awaitility;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Generates light, varying traffic on a few topics. One of the consumer groups deliberately falls
 * behind.
 */
final class ShopTraffic implements AutoCloseable {
    static final String ORDERS = "orders";
    private static final String PAYMENTS = "payments";
    private static final int ROUNDS_MAX = 900;

    private final Waystation client;
    private final Producer producer;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private int round;
    private int sent;

    ShopTraffic(Waystation client) {
        this.client = client;
        producer = client.producer(ProducerOptions.group("shop"));
        fill(ORDERS, 1);
        fill(PAYMENTS, 1);
        subscribe("fulfilment", ORDERS);
        subscribe("analytics", ORDERS);
        subscribe("billing", PAYMENTS);
        Future<?> _ = timer.scheduleAtFixedRate(this::round, 0, 1, TimeUnit.SECONDS);
    }

    /**
     * Creates a topic and sends exactly {@code count} numbered order messages to it. The last
     * message has a later timestamp than all others.
     */
    void fill(String topic, int count) {
        client.admin().putTopic(new TopicConfig(topic, 2, 2, 6, false));
        Awaitility.await()
                .atMost(ConsoleCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> client.puller("shop").queues(topic).size() == 4);
        // Give the first attempt the whole send timeout, so that it is not retried. A retry after a
        // timeout could store the message twice.
        int timeoutMs = (int) ConsoleCluster.TIMEOUT.toMillis();
        ProducerOptions singleAttempt =
                ProducerOptions.group("shop-history")
                        .timeoutMs(timeoutMs)
                        .attemptTimeoutMs(timeoutMs);
        try (Producer filler = client.producer(singleAttempt)) {
            send(filler, topic, 0, count - 1);
            long sentMs = System.currentTimeMillis();
            Awaitility.await().until(() -> System.currentTimeMillis() > sentMs);
            send(filler, topic, count - 1, count);
        }
        assertEquals(count, client.admin().topicCount(topic).messages(), "messages in " + topic);
    }

    void subscribe(String group, String topic) {
        client.admin().putGroup(new SubscriptionGroupConfig(group, 16));
        client.admin().resetOffsets(group, topic, 0);
    }

    private void round() {
        if (++round == ROUNDS_MAX) {
            timer.shutdown();
        }
        int count = (int) (40 + 15 * Math.sin(round / 15.0));
        try {
            send(producer, ORDERS, sent, sent + count);
            send(producer, PAYMENTS, sent, sent + count / 2);
            sent += count;
            consume("fulfilment", ORDERS, 500);
            consume("billing", PAYMENTS, 500);
            consume("analytics", ORDERS, 8);
        } catch (WaystationException | CompletionException duringFailover) {
            // Sends fail while a test kills a master. The next round retries, as an application
            // would.
        }
    }

    private static void send(Producer producer, String topic, int from, int to) {
        CompletableFuture.allOf(
                        IntStream.range(from, to)
                                .mapToObj(number -> producer.sendAsync(order(topic, number)))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static Message order(String topic, int number) {
        String body =
                "{\"orderId\":%d,\"sku\":\"A-%d\",\"amount\":%d.90,\"currency\":\"CNY\"}"
                        .formatted(number, number * 37 % 900, number * 13 % 400);
        // With an ordering key, a resend after an election goes to the same broker group, which can
        // then detect the duplicate.
        return Message.of(topic, body)
                .withOrderingKey("order-" + number)
                .withKey("order-" + number)
                .withTag(number % 2 == 0 ? "paid" : "created");
    }

    private void consume(String group, String topic, int maxPerQueue) {
        Puller puller = client.puller(group);
        for (MessageQueue queue : puller.queues(topic)) {
            puller.commit(
                    queue,
                    puller.pull(queue, puller.committed(queue).orElse(0), "*", maxPerQueue, 0)
                            .nextOffset());
        }
    }

    @Override
    public void close() {
        timer.close();
        producer.close();
    }
}
