package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.test.TestBroker;
import io.waystation.test.WaystationTest;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Ordered, delayed and transactional messages, and retries, with RocketMQ's own client. */
@WaystationTest(topics = "orders")
class MessageKindsTest {
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final Set<String> database = ConcurrentHashMap.newKeySet();
    private final TransactionMQProducer producer = new TransactionMQProducer("shop");
    private DefaultMQPushConsumer consumer;

    @BeforeEach
    void connect(TestBroker broker, TestInfo test) throws Exception {
        producer.setNamesrvAddr(broker.nameServers());
        producer.setTransactionListener(new SaveOrder());
        producer.start();
        consumer = new DefaultMQPushConsumer(test.getTestMethod().get().getName());
        consumer.setNamesrvAddr(broker.nameServers());
        // By default, a new group would skip a message that is sent before it has its queues.
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("orders", "*");
    }

    @AfterEach
    void disconnect() {
        consumer.shutdown();
        producer.shutdown();
    }

    @Test
    void ordered() throws Exception {
        MessageListenerOrderly listener =
                (messages, context) -> {
                    messages.forEach(message -> received.add(text(message)));
                    return ConsumeOrderlyStatus.SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();

        producer.send(message("created"), new SelectMessageQueueByHash(), "order-4711");
        producer.send(message("paid"), new SelectMessageQueueByHash(), "order-4711");

        assertEquals("created", next());
        assertEquals("paid", next());
    }

    @Test
    void delayed() throws Exception {
        consume();
        long dueMs = System.currentTimeMillis() + 2_000;

        Message reminder = message("please pay");
        reminder.setDeliverTimeMs(dueMs);
        producer.send(reminder);

        assertEquals("please pay", next());
        assertTrue(System.currentTimeMillis() >= dueMs);
    }

    @Test
    void transactional() throws Exception {
        consume();

        producer.sendMessageInTransaction(message("order-4711"), null);

        assertEquals("order-4711", next());
        assertTrue(database.contains("order-4711"));
    }

    @Test
    void retried() throws Exception {
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    int failures = messages.get(0).getReconsumeTimes();
                    received.add("attempt " + (failures + 1));
                    context.setDelayLevelWhenNextConsume(1);
                    return failures == 0
                            ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                            : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();

        producer.send(message("two tickets"));

        assertEquals("attempt 1", next());
        assertEquals("attempt 2", next());
    }

    private class SaveOrder implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            database.add(text(message));
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return database.contains(text(message))
                    ? LocalTransactionState.COMMIT_MESSAGE
                    : LocalTransactionState.ROLLBACK_MESSAGE;
        }
    }

    private void consume() throws Exception {
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    messages.forEach(message -> received.add(text(message)));
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
    }

    private String next() throws InterruptedException {
        return received.poll(60, TimeUnit.SECONDS);
    }

    private static Message message(String text) {
        return new Message("orders", text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(Message message) {
        return new String(message.getBody(), StandardCharsets.UTF_8);
    }
}
