package io.waystation.simulation.openmessaging;

import static io.waystation.simulation.openmessaging.DriverCluster.assertRefused;
import static io.waystation.simulation.openmessaging.DriverCluster.message;
import static io.waystation.simulation.openmessaging.DriverCluster.next;
import static io.waystation.simulation.openmessaging.DriverCluster.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.sofamq.client.PropertyKeyConst;

import io.openmessaging.api.Action;
import io.openmessaging.api.AsyncConsumeContext;
import io.openmessaging.api.AsyncGenericMessageListener;
import io.openmessaging.api.AsyncMessageListener;
import io.openmessaging.api.Consumer;
import io.openmessaging.api.GenericMessage;
import io.openmessaging.api.GenericMessageListener;
import io.openmessaging.api.Message;
import io.openmessaging.api.MessageConsumeContext;
import io.openmessaging.api.MessageListener;
import io.openmessaging.api.MessageSelector;
import io.openmessaging.api.MessagingAccessPoint;
import io.openmessaging.api.OMSBuiltinKeys;
import io.openmessaging.api.Producer;
import io.openmessaging.api.PullConsumer;
import io.openmessaging.api.TopicPartition;
import io.openmessaging.api.batch.BatchMessageListener;
import io.openmessaging.api.batch.GenericBatchMessageListener;
import io.openmessaging.api.order.GenericMessageOrderListener;
import io.openmessaging.api.order.MessageOrderListener;
import io.openmessaging.api.order.OrderAction;
import io.openmessaging.api.order.OrderProducer;
import io.openmessaging.api.serialization.Deserializer;
import io.openmessaging.api.serialization.Serializer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Puller;
import io.waystation.client.StartFrom;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests the OpenMessaging driver's push consumers against a node. */
@Tag("full")
@Tag("clients")
@Timeout(180)
final class DriverConsumerTest {
    private static DriverCluster node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new DriverCluster(directory);
    }

    @AfterEach
    void shutDownEndpoints() {
        node.shutDownEndpoints();
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    private static MessageListener into(BlockingQueue<String> received, Action action) {
        return (message, _) -> {
            received.add(
                    message.getTopic() + " " + text(message) + " " + message.getReconsumeTimes());
            return action;
        };
    }

    private static long offset(String group, String topic) {
        Puller puller = node.own.puller("SHOP%" + group);
        return puller.committed(puller.queues("SHOP%" + topic).getFirst()).orElse(-1);
    }

    @Test
    void filtersByTagAndSqlAndChangesSubscriptionsWhileRunning() throws Exception {
        String tagged = node.topic("tagged", 1);
        String selected = node.topic("selected", 1);
        Producer producer = node.start(MessagingAccessPoint::createProducer, "GID_p");
        for (String topic : List.of(tagged, selected)) {
            for (String value : List.of("1", "2")) {
                Message message = message(topic, value);
                message.setTag("t" + value);
                message.putUserProperties("n", value);
                producer.send(message);
            }
        }
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        Consumer consumer =
                node.create(
                        MessagingAccessPoint::createConsumer,
                        "GID_f",
                        PropertyKeyConst.CONSUME_THREAD_NUMS,
                        1);
        consumer.subscribe(tagged, "t2 || t3", into(received, Action.CommitMessage));
        consumer.start();
        assertEquals("tagged 2 0", next(received));
        // Unsubscribing does not wait for the listener, so an unacknowledged message would return.
        node.cluster.await("the commit", () -> offset("GID_f", tagged) == 2);
        consumer.unsubscribe(tagged);
        consumer.subscribe(
                selected, MessageSelector.bySql("n > 1"), into(received, Action.CommitMessage));
        assertEquals("selected 2 0", next(received));
        node.send(tagged, "3");
        consumer.subscribe(tagged, "*", into(received, Action.CommitMessage));
        assertEquals("tagged 3 0", next(received));
    }

    @Test
    void retriesAndThenDeadLetters() throws Exception {
        String topic = node.topic("retried", 1);
        node.send(topic, "a");
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        node.start(
                        MessagingAccessPoint::createConsumer,
                        "GID_r",
                        PropertyKeyConst.MAX_RECONSUME_TIMES,
                        2)
                .subscribe(topic, "*", into(received, Action.ReconsumeLater));
        assertEquals(List.of("retried a 0", "retried a 1", "retried a 2"), next(received, 3));
        node.cluster.await(
                "the dead letter", () -> node.own.admin().topics().contains("%DLQ%SHOP%GID_r"));
        node.start(MessagingAccessPoint::createConsumer, "GID_dead")
                .subscribe("%DLQ%GID_r", "*", into(received, Action.CommitMessage));
        assertEquals("retried a 3", next(received));
        PullConsumer puller = node.start(MessagingAccessPoint::createPullConsumer, "GID_pulled");
        Set<TopicPartition> partitions = puller.topicPartitions("%DLQ%GID_r");
        puller.assign(partitions);
        assertEquals(partitions, Set.of(puller.poll(60_000).getFirst().getTopicPartition()));
    }

    @Test
    void anAsynchronousListenersMessageIsConsumedOnlyByItsCommit() throws Exception {
        String topic = node.topic("deferred", 1);
        node.send(topic, "a", "b", "c");
        BlockingQueue<AsyncConsumeContext> contexts = new LinkedBlockingQueue<>();
        Consumer consumer =
                node.start(
                        MessagingAccessPoint::createConsumer,
                        "GID_a",
                        PropertyKeyConst.CONSUME_THREAD_NUMS,
                        1);
        AsyncMessageListener listener = (_, context) -> contexts.add(context);
        consumer.subscribe(topic, "*", listener);
        List<AsyncConsumeContext> open = next(contexts, 3);
        open.get(0).commit(Action.CommitMessage);
        open.get(2).commit(Action.CommitMessage);
        consumer.shutdown();
        assertEquals(1, offset("GID_a", topic));
    }

    @Test
    void aMessageWithoutAnOutcomeIsRetriedAfterTheConsumeTimeout() throws Exception {
        node.send(node.topic("stuck", 1), "a");
        BlockingQueue<Integer> attempts = new LinkedBlockingQueue<>();
        // The driver's timeout is in minutes, so this uses the client's option directly.
        try (var _ =
                node.own.batchConsumer(
                        ConsumerOptions.group("stuck")
                                .subscribe("SHOP%stuck")
                                .startFrom(StartFrom.earliest())
                                .consumeTimeoutMs(100)
                                .commitMs(50),
                        (batch, _) -> attempts.add(batch.getFirst().attempt()))) {
            assertEquals(List.of(1, 2), next(attempts, 2));
        }
    }

    @Test
    void aNewGroupKeepsItsStartOffsetWithoutAMessage() throws Exception {
        String topic = node.topic("idle", 1);
        node.send(topic, "old");
        try (var consumer =
                node.own.consumer(
                        ConsumerOptions.group("SHOP%GID_idle").subscribe("SHOP%idle"), _ -> {})) {
            node.cluster.await("the start offset", () -> offset("GID_idle", topic) == 1);
        }
        node.send(topic, "in between");
        assertEquals("in between", text(next(node.receive(topic))));
    }

    @Test
    void deliversBatchesOfLimitedSizeAndRetriesThemWhole() throws Exception {
        String topic = node.topic("batches", 1);
        node.send(topic, "a", "b", "c", "d", "e");
        BlockingQueue<String> batches = new LinkedBlockingQueue<>();
        BlockingQueue<String> retried = new LinkedBlockingQueue<>();
        BatchMessageListener listener =
                (batch, _) -> {
                    if (batch.getFirst().getReconsumeTimes() > 0) {
                        batch.forEach(message -> retried.add(text(message)));
                        return Action.CommitMessage;
                    }
                    batches.add(
                            batch.stream().map(DriverCluster::text).collect(Collectors.joining()));
                    return batch.size() == 2 ? Action.ReconsumeLater : Action.CommitMessage;
                };
        node.start(
                        MessagingAccessPoint::createBatchConsumer,
                        "GID_b",
                        PropertyKeyConst.CONSUME_MESSAGE_BATCH_MAX_SIZE,
                        3)
                .subscribe(topic, "*", listener);
        assertEquals(Set.of("abc", "de"), Set.copyOf(next(batches, 2)));
        assertEquals(Set.of("d", "e"), Set.copyOf(next(retried, 2)));
    }

    @Test
    void keepsTheOrderOfAShardingKeyThroughSuspensions() throws Exception {
        String topic = node.topic("ordered", 4);
        OrderProducer producer = node.start(MessagingAccessPoint::createOrderProducer, "GID_p");
        for (String body : List.of("a", "b", "c")) {
            producer.send(message(topic, body), "order-1");
        }
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        MessageOrderListener listener =
                (message, _) -> {
                    received.add(text(message) + message.getReconsumeTimes());
                    return text(message).equals("b") && message.getReconsumeTimes() < 2
                            ? OrderAction.Suspend
                            : OrderAction.Success;
                };
        node.start(
                        MessagingAccessPoint::createOrderedConsumer,
                        "GID_o",
                        PropertyKeyConst.SUSPEND_TIME_MILLIS,
                        10)
                .subscribe(topic, "*", listener);
        assertEquals(List.of("a0", "b0", "b1", "b2", "c0"), next(received, 5));
    }

    @Test
    void broadcastsToEveryMemberWithinASmallPrefetchLimit() throws Exception {
        String topic = node.topic("broadcast", 2);
        node.send(topic, IntStream.range(0, 20).mapToObj(Integer::toString).toArray(String[]::new));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        for (int i = 0; i < 2; i++) {
            node.start(
                            MessagingAccessPoint::createConsumer,
                            "GID_all",
                            PropertyKeyConst.MESSAGE_MODEL,
                            "BROADCASTING",
                            "consumeFromWhere",
                            "CONSUME_FROM_FIRST_OFFSET",
                            PropertyKeyConst.MAX_CACHED_MESSAGE_AMOUNT,
                            2)
                    .subscribe(topic, "*", into(received, Action.CommitMessage));
        }
        assertEquals(20, Set.copyOf(next(received, 40)).size());
        node.send(topic, "last");
        assertEquals(List.of("broadcast last 0", "broadcast last 0"), next(received, 2));
    }

    @Test
    void typedListenersReceiveDeserializedValues() throws Exception {
        String topic = node.topic("typed", 1);
        Producer producer =
                node.start(
                        MessagingAccessPoint::createProducer,
                        "GID_p",
                        OMSBuiltinKeys.SERIALIZER,
                        Numbers.class.getName());
        producer.send(
                producer.<Integer>messageBuilder()
                        .withTopic(topic)
                        .withKey("k")
                        .withValue(42)
                        .build());
        TypedListener listener = new TypedListener();
        Object[] settings = {OMSBuiltinKeys.DESERIALIZER, Numbers.class.getName()};
        assertRefused(
                "DESERIALIZER",
                () ->
                        node.create(MessagingAccessPoint::createConsumer, "GID_0")
                                .subscribe(topic, "*", (GenericMessageListener<Integer>) listener));
        node.start(MessagingAccessPoint::createConsumer, "GID_1", settings)
                .subscribe(topic, "*", (GenericMessageListener<Integer>) listener);
        node.start(MessagingAccessPoint::createConsumer, "GID_2", settings)
                .subscribe(topic, "*", (AsyncGenericMessageListener<Integer>) listener);
        node.start(MessagingAccessPoint::createBatchConsumer, "GID_3", settings)
                .subscribe(topic, "*", listener);
        node.start(MessagingAccessPoint::createOrderedConsumer, "GID_4", settings)
                .subscribe(
                        topic,
                        "*",
                        new GenericMessageOrderListener<Integer>() {
                            @Override
                            public OrderAction consume(
                                    GenericMessage<Integer> message,
                                    MessageConsumeContext context) {
                                listener.consume(message, context);
                                return OrderAction.Success;
                            }

                            @Override
                            public Class<Integer> payloadClass() {
                                return Integer.class;
                            }
                        });
        assertEquals(Collections.nCopies(4, "k=42"), next(listener.values, 4));
    }

    private static final class TypedListener
            implements GenericMessageListener<Integer>,
                    AsyncGenericMessageListener<Integer>,
                    GenericBatchMessageListener<Integer> {
        final BlockingQueue<String> values = new LinkedBlockingQueue<>();

        @Override
        public Action consume(GenericMessage<Integer> message, MessageConsumeContext context) {
            values.add(message.getKey() + "=" + message.getValue());
            return Action.CommitMessage;
        }

        @Override
        public void consume(GenericMessage<Integer> message, AsyncConsumeContext context) {
            context.commit(consume(message, (MessageConsumeContext) context));
        }

        @Override
        public Action consume(List<GenericMessage<Integer>> batch, MessageConsumeContext context) {
            return consume(batch.getFirst(), context);
        }

        @Override
        public Class<Integer> payloadClass() {
            return Integer.class;
        }
    }

    /** Stores a number as one byte. */
    public static final class Numbers implements Serializer<Integer>, Deserializer<Integer> {
        @Override
        public byte[] serialize(String topic, Integer value) {
            return new byte[] {value.byteValue()};
        }

        @Override
        public Integer deserialize(String topic, byte[] body) {
            return (int) body[0];
        }

        @Override
        public void close() {}
    }
}
