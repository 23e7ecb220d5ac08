package io.waystation.system.driver;

import org.apache.rocketmq.acl.common.AclUtils;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListener;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A process with plain, ordered, transactional and request-reply traffic at the client's default
 * settings. Its arguments are the name servers, a credentials file and a prefix; the topics are the
 * prefix followed by the kind of traffic. It prints {@code sent|received|failed TOPIC NUMBER
 * [CAUSE]} for each message, until its standard input ends.
 */
public final class DefaultApplication {
    /** An ordered message's key is its number modulo this. */
    public static final int KEYS = 12;

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final String nameServers;
    private final RPCHook keys;

    private interface Send {
        void run(Message message) throws Exception;
    }

    private DefaultApplication(String nameServers, RPCHook keys) {
        this.nameServers = nameServers;
        this.keys = keys;
    }

    public static void main(String[] arguments) throws Exception {
        DefaultApplication application =
                new DefaultApplication(arguments[0], AclUtils.getAclRPCHook(arguments[1]));
        application.plain(arguments[2] + "plain");
        application.ordered(arguments[2] + "ordered");
        application.transactional(arguments[2] + "transactional");
        application.requestReply(arguments[2] + "request");
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private void plain(String topic) throws MQClientException {
        consume(topic, concurrently(_ -> {}));
        repeat(topic, start(new DefaultMQProducer(topic, keys))::send);
    }

    private void ordered(String topic) throws MQClientException {
        MessageListenerOrderly listener =
                (messages, _) -> {
                    messages.forEach(message -> print("received", message, ""));
                    return ConsumeOrderlyStatus.SUCCESS;
                };
        consume(topic, listener);
        DefaultMQProducer producer = start(new DefaultMQProducer(topic, keys));
        repeat(
                topic,
                message ->
                        producer.send(
                                message,
                                (queues, _, key) -> queues.get((int) key % queues.size()),
                                Integer.parseInt(message.getKeys()) % KEYS));
    }

    private void transactional(String topic) throws MQClientException {
        consume(topic, concurrently(_ -> {}));
        TransactionMQProducer producer = new TransactionMQProducer(topic, keys);
        producer.setTransactionListener(
                new TransactionListener() {
                    @Override
                    public LocalTransactionState executeLocalTransaction(
                            Message half, Object argument) {
                        return LocalTransactionState.COMMIT_MESSAGE;
                    }

                    @Override
                    public LocalTransactionState checkLocalTransaction(MessageExt half) {
                        return LocalTransactionState.COMMIT_MESSAGE;
                    }
                });
        start(producer);
        repeat(topic, message -> producer.sendMessageInTransaction(message, topic));
    }

    private void requestReply(String topic) throws MQClientException {
        DefaultMQProducer replier = start(new DefaultMQProducer(topic + "-replies", keys));
        Send reply = request -> replier.send(MessageUtil.createReplyMessage(request, new byte[1]));
        consume(topic, concurrently(request -> attempt(reply, request)));
        DefaultMQProducer producer = start(new DefaultMQProducer(topic, keys));
        repeat(topic, message -> producer.request(message, producer.getSendMsgTimeout()));
    }

    private DefaultMQProducer start(DefaultMQProducer producer) throws MQClientException {
        producer.setNamesrvAddr(nameServers);
        producer.start();
        return producer;
    }

    private void consume(String topic, MessageListener listener) throws MQClientException {
        DefaultMQPushConsumer consumer =
                new DefaultMQPushConsumer(topic, keys, new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(nameServers);
        consumer.subscribe(topic, "*");
        consumer.setMessageListener(listener);
        consumer.start();
    }

    private static MessageListenerConcurrently concurrently(Consumer<Message> then) {
        return (messages, _) -> {
            messages.forEach(message -> print("received", message, ""));
            messages.forEach(then);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
    }

    private static void repeat(String topic, Send send) {
        Thread.ofPlatform()
                .start(() -> {
                    for (int number = 0; ; number++) {
                        Message message =
                                new Message(topic, "", Integer.toString(number), new byte[100]);
                        if (attempt(send, message)) {
                            print("sent", message, "");
                        }
                        LockSupport.parkNanos(PAUSE_NS);
                    }
                });
    }

    private static boolean attempt(Send send, Message message) {
        try {
            send.run(message);
            return true;
        } catch (Exception e) {
            print("failed", message, (e + "; " + e.getCause()).replace('\n', ' '));
            return false;
        }
    }

    private static void print(String event, Message message, String cause) {
        System.out.println(String.join(" ", event, message.getTopic(), message.getKeys(), cause));
    }
}
