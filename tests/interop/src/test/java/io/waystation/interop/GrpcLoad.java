package io.waystation.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends numbered messages to one topic with RocketMQ's gRPC client, and consumes them with a push
 * consumer. Thread-safe.
 */
final class GrpcLoad implements AutoCloseable {
    private static final ClientServiceProvider CLIENTS = ClientServiceProvider.loadService();
    private static final int SENDERS = 4;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Long> received = ConcurrentHashMap.newKeySet();
    private final AtomicLong next = new AtomicLong();
    private final List<Thread> senders = new ArrayList<>();
    private final String topic;
    private final Producer producer;
    private final PushConsumer consumer;
    private volatile boolean isStopped;

    GrpcLoad(String endpoints, String topic) throws ClientException {
        ClientConfiguration configuration =
                ClientConfiguration.newBuilder()
                        .setEndpoints(endpoints)
                        .setRequestTimeout(Duration.ofSeconds(15))
                        .build();
        this.topic = topic;
        consumer =
                CLIENTS.newPushConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup("load")
                        .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                        .setMessageListener(message -> {
                            received.add(message.getBody().getLong());
                            return ConsumeResult.SUCCESS;
                        })
                        .build();
        producer =
                CLIENTS.newProducerBuilder()
                        .setClientConfiguration(configuration)
                        .setTopics(topic)
                        .build();
        for (int i = 0; i < SENDERS; i++) {
            senders.add(Thread.ofPlatform().daemon().start(this::send));
        }
    }

    private void send() {
        while (!isStopped) {
            long number = next.getAndIncrement();
            byte[] body = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
            try {
                producer.send(CLIENTS.newMessageBuilder().setTopic(topic).setBody(body).build());
                acknowledged.add(number);
            } catch (ClientException | RuntimeException e) {
                // A send may fail during a fault. Its message need not arrive.
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Waits until a hundred messages that are sent from now on have arrived. */
    void awaitProgress() {
        long first = next.get();
        Deployment.await()
                .until(() -> received.stream().filter(number -> number >= first).count() >= 100);
    }

    /** Stops sending, and fails unless every acknowledged message arrives. */
    void verify() throws InterruptedException {
        isStopped = true;
        for (Thread sender : senders) {
            sender.join();
        }
        Deployment.await()
                .atMost(Duration.ofMinutes(3))
                .untilAsserted(() ->
                        assertEquals(
                                List.of(),
                                acknowledged.stream()
                                        .filter(number -> !received.contains(number))
                                        .toList()));
    }

    @Override
    public void close() throws IOException {
        isStopped = true;
        producer.close();
        consumer.close();
    }
}
