package io.waystation.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.RocketMqProxy;
import io.waystation.system.server.ServerKind;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** Tests RocketMQ's gRPC client against a server behind Apache's proxy. */
@Tag("full")
@Tag("interop")
final class GrpcProxyTest {
    private static final ClientServiceProvider CLIENTS = ClientServiceProvider.loadService();
    private static final Duration INVISIBLE = Duration.ofMinutes(5);
    private static Deployment deployment;
    private static RocketMqProxy proxy;
    private static ClientConfiguration configuration;

    /** The name of both the topic and the consumer group. */
    private final String name = UUID.randomUUID().toString();

    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private final List<MessageView> received = new CopyOnWriteArrayList<>();
    private SimpleConsumer simple;

    enum Style {
        SIMPLE,
        PUSH
    }

    @BeforeAll
    static void start() throws Exception {
        deployment = new Deployment(ServerKind.chosen(), 1);
        proxy = new RocketMqProxy(deployment.first());
        configuration =
                ClientConfiguration.newBuilder()
                        .setEndpoints(proxy.endpoint())
                        .enableSsl(false)
                        .setRequestTimeout(Duration.ofSeconds(30))
                        .build();
    }

    @AfterAll
    static void stop() {
        if (proxy != null) {
            proxy.close();
        }
        deployment.close();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @EnumSource
    void deliversNormalMessages(Style style) throws Exception {
        Producer producer = producer("NORMAL");
        producer.send(message("filtered").setTag("other").build());
        var receipt = producer.send(message("a").setKeys("key").addProperty("p", "v").build());
        consume(style);

        assertEquals(List.of("a"), awaitBodies(1));
        MessageView message = received.getFirst();
        assertEquals(receipt.getMessageId(), message.getMessageId());
        assertEquals(List.of("key"), List.copyOf(message.getKeys()));
        assertEquals("v", message.getProperties().get("p"));
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @EnumSource
    void deliversFifoMessagesInOrder(Style style) throws Exception {
        Producer producer = producer("FIFO");
        createGroup(true);
        consume(style);
        List<String> bodies = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
        for (String body : bodies) {
            producer.send(message(body).setMessageGroup("order").build());
        }
        assertEquals(bodies, awaitBodies(bodies.size()));
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @EnumSource
    void deliversDelayedMessagesUnlessRecalled(Style style) throws Exception {
        Producer producer = producer("DELAY");
        consume(style);
        long dueMs = System.currentTimeMillis() + 15_000;
        producer.recallMessage(
                name,
                producer.send(message("recalled").setDeliveryTimestamp(dueMs).build())
                        .getRecallHandle());
        producer.send(message("a").setDeliveryTimestamp(dueMs).build());

        assertEquals(List.of("a"), awaitBodies(1));
        assertTrue(System.currentTimeMillis() >= dueMs);
        assertEquals(Optional.of(dueMs), received.getFirst().getDeliveryTimestamp());
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @EnumSource
    void deliversOnlyCommittedTransactions(Style style) throws Exception {
        Producer producer = producer("TRANSACTION");
        consume(style);
        var rolledBack = producer.beginTransaction();
        producer.send(message("rolled back").build(), rolledBack);
        rolledBack.rollback();
        var committed = producer.beginTransaction();
        producer.send(message("committed").build(), committed);
        committed.commit();
        producer.send(message("checked").build(), producer.beginTransaction());
        assertEquals(List.of("checked", "committed"), awaitBodies(2).stream().sorted().toList());
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @ValueSource(strings = {"NORMAL", "FIFO"})
    void retriesAndThenMovesToTheDeadLetterTopic(String type) throws Exception {
        Producer producer = producer(type);
        boolean isFifo = type.equals("FIFO");
        createGroup(isFifo);
        producer.send((isFifo ? message("a").setMessageGroup("order") : message("a")).build());
        push(ConsumeResult.FAILURE);

        MessageQueue deadLetters =
                new MessageQueue("%DLQ%" + name, deployment.brokers().getFirst(), 0);
        Deployment.await()
                .ignoreExceptions()
                .until(() ->
                        deployment
                                        .api()
                                        .getMaxOffset(
                                                deployment.first().brokerAddress(),
                                                deadLetters,
                                                Deployment.TIMEOUT_MS)
                                == 1);
        assertEquals(List.of("a", "a"), awaitBodies(2));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void redeliversAfterAChangedInvisibleDuration() throws Exception {
        producer("NORMAL").send(message("a").build());
        consume(Style.SIMPLE);
        MessageView first =
                Deployment.await()
                        .until(() -> simple.receive(1, INVISIBLE), found -> !found.isEmpty())
                        .getFirst();
        simple.changeInvisibleDuration(first, Duration.ofSeconds(1));
        assertEquals(List.of("a"), awaitBodies(1));
        assertEquals(2, received.getFirst().getDeliveryAttempt());
    }

    private Producer producer(String messageType) throws Exception {
        TopicConfig topic = new TopicConfig(name, 2, 2);
        topic.setAttributes(Map.of("+message.type", messageType));
        deployment.putTopic(topic, deployment.brokers());
        Producer producer =
                CLIENTS.newProducerBuilder()
                        .setClientConfiguration(configuration)
                        .setTopics(name)
                        .setTransactionChecker(half ->
                                body(half).equals("checked")
                                        ? TransactionResolution.COMMIT
                                        : TransactionResolution.UNKNOWN)
                        .build();
        clients.push(producer);
        return producer;
    }

    private void createGroup(boolean isOrdered) throws Exception {
        SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName(name);
        group.setConsumeMessageOrderly(isOrdered);
        group.setRetryMaxTimes(1);
        deployment
                .api()
                .createSubscriptionGroup(
                        deployment.first().brokerAddress(), group, Deployment.TIMEOUT_MS);
    }

    private void consume(Style style) throws Exception {
        if (style == Style.PUSH) {
            push(ConsumeResult.SUCCESS);
            return;
        }
        simple =
                CLIENTS.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(name)
                        .setSubscriptionExpressions(Map.of(name, new FilterExpression("wanted")))
                        .setAwaitDuration(Duration.ofSeconds(5))
                        .build();
        clients.push(simple);
    }

    private void push(ConsumeResult result) throws Exception {
        clients.push(
                CLIENTS.newPushConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(name)
                        .setSubscriptionExpressions(Map.of(name, new FilterExpression("wanted")))
                        .setMessageListener(message -> {
                            received.add(message);
                            return result;
                        })
                        .build());
    }

    private List<String> awaitBodies(int count) {
        Deployment.await().until(() -> poll() >= count);
        return received.stream().map(GrpcProxyTest::body).toList();
    }

    private int poll() throws Exception {
        if (simple != null) {
            for (MessageView message : simple.receive(16, INVISIBLE)) {
                received.add(message);
                simple.ack(message);
            }
        }
        return received.size();
    }

    private MessageBuilder message(String body) {
        return CLIENTS.newMessageBuilder()
                .setTopic(name)
                .setTag("wanted")
                .setBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private static String body(MessageView message) {
        return StandardCharsets.UTF_8.decode(message.getBody()).toString();
    }
}
