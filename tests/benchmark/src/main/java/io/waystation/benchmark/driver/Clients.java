package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.SendLoad;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

import java.util.List;
import java.util.UUID;

/** Creates the RocketMQ clients that the benchmarks use. */
public final class Clients {
    private static final int QUEUES = 8;
    private static final int TIMEOUT_MS = 10_000;
    private static final int CONSUME_BATCH_SIZE = 32;

    private Clients() {}

    /**
     * Returns a started producer that creates topics with eight queues and does not retry failed
     * sends.
     */
    public static DefaultMQProducer producer(String nameServer) {
        return start(new DefaultMQProducer("P-benchmark"), nameServer);
    }

    /** Returns a load that picks one of the topics at random for each send. */
    public static SendLoad load(DefaultMQProducer producer, List<String> topics) {
        return new SendLoad(() -> new RocketMqSender(producer, topics));
    }

    static DefaultMQProducer start(DefaultMQProducer producer, String nameServer) {
        configure(producer, nameServer);
        producer.setDefaultTopicQueueNums(QUEUES);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setRetryTimesWhenSendFailed(0);
        producer.setRetryTimesWhenSendAsyncFailed(0);
        start(producer::start);
        return producer;
    }

    /**
     * Returns a started transactional producer that never commits or rolls back its transactions.
     */
    public static TransactionMQProducer undecidedProducer(String nameServer) {
        TransactionMQProducer producer = new TransactionMQProducer("P-undecided");
        configure(producer, nameServer);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setTransactionListener(
                new TransactionListener() {
                    @Override
                    public LocalTransactionState executeLocalTransaction(Message half, Object arg) {
                        return LocalTransactionState.UNKNOW;
                    }

                    @Override
                    public LocalTransactionState checkLocalTransaction(MessageExt half) {
                        return LocalTransactionState.UNKNOW;
                    }
                });
        start(producer::start);
        return producer;
    }

    /** A callback for received messages. */
    public interface Receiver {
        void receive(MessageExt message);
    }

    /** Returns a started consumer that reads a topic from the earliest offset. */
    public static DefaultMQPushConsumer consumer(
            String nameServer, String group, String topic, Receiver receiver) {
        return start(new DefaultMQPushConsumer(group), nameServer, topic, receiver);
    }

    static DefaultMQPushConsumer start(
            DefaultMQPushConsumer consumer, String nameServer, String topic, Receiver receiver) {
        configure(consumer, nameServer);
        // Send heartbeats every second. With the default interval, the broker may refuse a new
        // group's first pulls for up to 30 s.
        consumer.setHeartbeatBrokerInterval(1000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeMessageBatchMaxSize(CONSUME_BATCH_SIZE);
        consumer.setMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            messages.forEach(receiver::receive);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        start(() -> {
            consumer.subscribe(topic, "*");
            consumer.start();
        });
        return consumer;
    }

    /** Creates a topic automatically by sending one message to it. */
    public static void createTopic(DefaultMQProducer producer, String topic) {
        try {
            producer.send(new Message(topic, new byte[1]));
        } catch (Exception e) {
            throw new IllegalStateException("failed to create topic " + topic, e);
        }
    }

    private static void configure(ClientConfig client, String nameServer) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(UUID.randomUUID().toString());
    }

    private interface Start {
        void run() throws MQClientException;
    }

    private static void start(Start start) {
        try {
            start.run();
        } catch (MQClientException e) {
            throw new IllegalStateException(e);
        }
    }
}
