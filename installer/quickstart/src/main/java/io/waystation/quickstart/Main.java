package io.waystation.quickstart;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Sends a few messages to a topic and receives them again. Exits with code 1 if a message is
 * missing or its body differs.
 *
 * <p>Arguments: {@code <name server host:port> <topic>}.
 */
public final class Main {

    private static final int MESSAGES = 5;
    private static final int SEND_TIMEOUT_MS = 20_000;
    private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(60);

    private final String nameServer;
    private final String topic;

    /** A key prefix that distinguishes this run's messages from those of earlier runs. */
    private final String runId = Long.toString(System.currentTimeMillis(), 36);

    /** The body of each sent message, by message key. */
    private final Map<String, String> sent = new TreeMap<>();

    private final Map<String, MessageExt> received = new ConcurrentHashMap<>();
    private final CountDownLatch missing = new CountDownLatch(MESSAGES);

    private Main(String nameServer, String topic) {
        this.nameServer = nameServer;
        this.topic = topic;
    }

    public static void main(String[] args) throws Exception {
        if (args.length != 2) {
            System.err.println("Arguments: <name server host:port> <topic>");
            System.exit(2);
        }
        System.exit(new Main(args[0], args[1]).sendAndReceive() ? 0 : 1);
    }

    private boolean sendAndReceive() throws Exception {
        send();
        DefaultMQPushConsumer consumer = consumer();
        try {
            consumer.start();
            boolean all = missing.await(RECEIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            report();
            return all && received.values().stream().allMatch(this::matchesSent);
        } finally {
            consumer.shutdown();
        }
    }

    private void send() throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("quickstart-producer");
        producer.setNamesrvAddr(nameServer);
        // The first send also fetches the route, connects and loads classes, which can exceed the
        // default of 3 s on a busy machine.
        producer.setSendMsgTimeout(SEND_TIMEOUT_MS);
        producer.start();
        try {
            for (int i = 1; i <= MESSAGES; i++) {
                String key = runId + "-" + i;
                String body = "Hello number " + i + " through Waystation";
                SendResult result =
                        producer.send(
                                new Message(
                                        topic,
                                        "greeting",
                                        key,
                                        body.getBytes(StandardCharsets.UTF_8)));
                if (result.getSendStatus() != SendStatus.SEND_OK) {
                    throw new IllegalStateException(
                            "The broker answered " + result.getSendStatus());
                }
                sent.put(key, body);
                System.out.printf(
                        "  sent      \"%s\"  -> %s queue %d offset %d%n",
                        body,
                        result.getMessageQueue().getBrokerName(),
                        result.getMessageQueue().getQueueId(),
                        result.getQueueOffset());
            }
        } finally {
            producer.shutdown();
        }
    }

    private DefaultMQPushConsumer consumer() throws MQClientException {
        // A new group reads the topic from the beginning, so it also receives the messages of
        // earlier runs.
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("quickstart-" + runId);
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "greeting");
        // The client registers a new subscription with its next heartbeat, and the default interval
        // is 30 s.
        consumer.setHeartbeatBrokerInterval(1_000);
        consumer.registerMessageListener(listener());
        return consumer;
    }

    private MessageListenerConcurrently listener() {
        return (messages, context) -> {
            for (MessageExt message : messages) {
                if (message.getKeys() != null
                        && sent.containsKey(message.getKeys())
                        && received.putIfAbsent(message.getKeys(), message) == null) {
                    missing.countDown();
                }
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
    }

    private boolean matchesSent(MessageExt message) {
        return new String(message.getBody(), StandardCharsets.UTF_8)
                .equals(sent.get(message.getKeys()));
    }

    private void report() {
        List<MessageExt> messages = new ArrayList<>(received.values());
        messages.sort(Comparator.comparing(MessageExt::getKeys));
        for (MessageExt message : messages) {
            System.out.printf(
                    "  received  \"%s\"  <- %s queue %d offset %d%s%n",
                    new String(message.getBody(), StandardCharsets.UTF_8),
                    message.getBrokerName(),
                    message.getQueueId(),
                    message.getQueueOffset(),
                    matchesSent(message) ? "" : "  NOT WHAT WAS SENT");
        }
        System.out.printf("  %d of %d messages came back%n", messages.size(), MESSAGES);
    }
}
