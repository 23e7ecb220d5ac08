package io.waystation.system.driver;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that runs a producer and a push consumer with default settings. Its arguments are the
 * name servers and the topic. It prints {@code sent|received NUMBER EPOCH_MS} for each message and
 * exits after 20,000 sends.
 */
public final class FailoverProbe {
    private static final int SENDS = 20_000;
    private static final int START_ATTEMPTS_MAX = 20;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private FailoverProbe() {}

    public static void main(String[] arguments) throws Exception {
        String topic = arguments[1];
        DefaultMQPushConsumer consumer = startConsumer(arguments[0], topic);
        DefaultMQProducer producer = new DefaultMQProducer(topic + "-producers");
        producer.setNamesrvAddr(arguments[0]);
        // A distinct instance name gives the producer its own connections. If it shared the
        // consumer's connection, a failed send would detect a dead connection earlier than the
        // consumer alone would.
        producer.setInstanceName("producer");
        producer.start();
        for (int i = 0; i < SENDS; i++) {
            String number = Integer.toString(i);
            try {
                producer.send(new Message(topic, "", number, new byte[100]));
                print("sent", number);
            } catch (MQClientException
                    | MQBrokerException
                    | RemotingException
                    | IllegalStateException e) {
                // The client reports a name-server timeout as an IllegalStateException.
                print("failed", number);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
        producer.shutdown();
        consumer.shutdown();
    }

    private static DefaultMQPushConsumer startConsumer(String nameServers, String topic)
            throws MQClientException {
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    messages.forEach(message -> print("received", message.getKeys()));
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        for (int attempt = 1; ; attempt++) {
            DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topic + "-consumers");
            consumer.setNamesrvAddr(nameServers);
            consumer.subscribe(topic, "*");
            consumer.registerMessageListener(listener);
            try {
                consumer.start();
                return consumer;
            } catch (IllegalStateException nameServerTimeout) {
                // A consumer cannot be started twice, so discard this one and retry with a new
                // instance.
                consumer.shutdown();
                if (attempt == START_ATTEMPTS_MAX) {
                    throw nameServerTimeout;
                }
            }
        }
    }

    private static void print(String event, String number) {
        System.out.println(event + " " + number + " " + System.currentTimeMillis());
    }
}
