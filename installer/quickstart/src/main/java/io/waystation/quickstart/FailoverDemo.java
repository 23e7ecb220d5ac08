package io.waystation.quickstart;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends and receives with RocketMQ's client at its default settings while a command kills a node.
 * Exits with code 1 if an acknowledged message is missing.
 *
 * <p>Arguments: {@code <name servers> <empty topic> <command>...}.
 */
public final class FailoverDemo {
    private static final int MESSAGES = 200;
    private static final int SENT_BEFORE_KILL = 30;
    private static final long SEND_INTERVAL_MS = 50;
    private static final long RECEIVE_TIMEOUT_S = 90;

    private final String nameServers;
    private final String topic;
    private final Set<String> acknowledged = new HashSet<>();
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    private FailoverDemo(String nameServers, String topic) {
        this.nameServers = nameServers;
        this.topic = topic;
    }

    public static void main(String[] args) throws Exception {
        if (args.length < 3) {
            System.err.println("Arguments: <name servers> <empty topic> <command>...");
            System.exit(2);
        }
        FailoverDemo demo = new FailoverDemo(args[0], args[1]);
        DefaultMQPushConsumer consumer = demo.startConsumer();
        boolean isComplete;
        try {
            demo.sendAround(Arrays.asList(args).subList(2, args.length));
            isComplete = demo.awaitAcknowledged();
        } finally {
            consumer.shutdown();
        }
        System.exit(isComplete ? 0 : 1);
    }

    private void sendAround(List<String> kill)
            throws MQClientException, IOException, InterruptedException {
        DefaultMQProducer producer = new DefaultMQProducer("failover-producer");
        producer.setNamesrvAddr(nameServers);
        producer.start();
        try {
            send(producer, 0, SENT_BEFORE_KILL);
            int before = acknowledged.size();
            Process killer = new ProcessBuilder(kill).inheritIO().start();
            int sent = SENT_BEFORE_KILL;
            long slowestMs = 0;
            while (killer.isAlive()) {
                slowestMs = Math.max(slowestMs, send(producer, sent, ++sent));
            }
            if (killer.exitValue() != 0) {
                throw new IOException(kill + " has failed");
            }
            slowestMs = Math.max(slowestMs, send(producer, sent, sent + MESSAGES));
            System.out.printf(
                    "   during and after the kill, %d of %d sends succeeded; the slowest took %d"
                            + " ms%n",
                    acknowledged.size() - before, sent + MESSAGES - SENT_BEFORE_KILL, slowestMs);
        } finally {
            producer.shutdown();
        }
    }

    /** Sends a range of numbers, and returns the duration of the slowest send in milliseconds. */
    private long send(DefaultMQProducer producer, int from, int to) throws InterruptedException {
        long slowestNs = 0;
        for (int number = from; number < to; number++) {
            String body = Integer.toString(number);
            long startNs = System.nanoTime();
            try {
                Message message = new Message(topic, body.getBytes(StandardCharsets.UTF_8));
                if (producer.send(message).getSendStatus() == SendStatus.SEND_OK) {
                    acknowledged.add(body);
                }
            } catch (MQClientException
                    | MQBrokerException
                    | RemotingException
                    | IllegalStateException e) {
                // The client throws the last of these if a name server times out.
                System.out.printf("   send %d failed: %s%n", number, e.getClass().getSimpleName());
            }
            slowestNs = Math.max(slowestNs, System.nanoTime() - startNs);
            Thread.sleep(SEND_INTERVAL_MS);
        }
        return TimeUnit.NANOSECONDS.toMillis(slowestNs);
    }

    private DefaultMQPushConsumer startConsumer() throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("failover-consumer");
        consumer.setNamesrvAddr(nameServers);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    messages.forEach(message ->
                            received.add(new String(message.getBody(), StandardCharsets.UTF_8)));
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        return consumer;
    }

    /** The consumer learns of the new master at its next route refresh, within 30 s. */
    private boolean awaitAcknowledged() throws InterruptedException {
        Set<String> missing = new HashSet<>(acknowledged);
        while (!missing.isEmpty()) {
            String body = received.poll(RECEIVE_TIMEOUT_S, TimeUnit.SECONDS);
            if (body == null) {
                break;
            }
            missing.remove(body);
        }
        System.out.printf(
                "   %d of %d acknowledged messages were received%n",
                acknowledged.size() - missing.size(), acknowledged.size());
        return missing.isEmpty() && !acknowledged.isEmpty();
    }
}
