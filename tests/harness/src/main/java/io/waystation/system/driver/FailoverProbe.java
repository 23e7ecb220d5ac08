package io.waystation.system.driver;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that runs a plain producer, an ordered producer and a push consumer with default
 * settings for each topic. Its arguments are the name servers, and the topics separated by commas.
 * It prints {@code TOPIC EVENT KEY EPOCH ms} for each message, and stops sending after 20,000 of
 * each kind.
 */
public final class FailoverProbe {
    private static final int SENDS = 20_000;
    private static final int START_ATTEMPTS_MAX = 20;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private FailoverProbe() {}

    private interface Sender {
        void send(Message message)
                throws MQClientException,
                        MQBrokerException,
                        RemotingException,
                        InterruptedException;
    }

    public static void main(String[] arguments) throws Exception {
        for (String topic : arguments[1].split(",", -1)) {
            start(arguments[0], topic);
        }
    }

    private static void start(String nameServers, String topic) throws Exception {
        // A client chooses a name server at random and keeps it. These learn of the others only
        // once they are connected, so that a test knows their choice.
        String first = nameServers.split(";", -1)[0];
        DefaultMQPushConsumer consumer = startConsumer(first, topic);
        DefaultMQProducer plain = startProducer(first, topic, "plain");
        DefaultMQProducer ordered = startProducer(first, topic, "ordered");
        for (ClientConfig client : new ClientConfig[] {consumer, plain, ordered}) {
            addNameServers(client, nameServers, first);
        }
        print(topic, "started", "0");
        Sender byKey =
                message -> ordered.send(message, (queues, sent, key) -> queues.get(0), "key");
        new Thread(() -> sendAll(topic, "", plain::send)).start();
        new Thread(() -> sendAll(topic, "ordered-", byKey)).start();
    }

    /** Leaves a client as if it had chosen its name server from the whole list. */
    private static void addNameServers(ClientConfig client, String all, String chosen)
            throws ReflectiveOperationException {
        MQClientAPIImpl api =
                MQClientManager.getInstance()
                        .getOrCreateMQClientInstance(client)
                        .getMQClientAPIImpl();
        api.updateNameServerAddressList(all);
        // Otherwise the next server in turn could be the same one again.
        Field index = NettyRemotingClient.class.getDeclaredField("namesrvIndex");
        index.setAccessible(true);
        ((AtomicInteger) index.get(api.getRemotingClient()))
                .set(api.getNameServerAddressList().indexOf(chosen));
    }

    private static DefaultMQProducer startProducer(String nameServer, String topic, String name)
            throws MQClientException {
        DefaultMQProducer producer = new DefaultMQProducer(topic + "-" + name);
        producer.setNamesrvAddr(nameServer);
        // A distinct instance name gives the producer its own connections. On a shared one, each
        // client's timeout would make the others detect a dead connection early.
        producer.setInstanceName(topic + "-" + name);
        producer.start();
        producer.fetchPublishMessageQueues(topic);
        return producer;
    }

    private static void sendAll(String topic, String kind, Sender sender) {
        for (int i = 0; i < SENDS; i++) {
            String key = kind + i;
            try {
                sender.send(new Message(topic, "", key, new byte[100]));
                print(topic, kind + "sent", key);
            } catch (MQClientException
                    | MQBrokerException
                    | RemotingException
                    | IllegalStateException e) {
                // The client reports a name-server timeout as an IllegalStateException.
                print(topic, kind + "failed", key);
            } catch (InterruptedException e) {
                return;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private static DefaultMQPushConsumer startConsumer(String nameServers, String topic)
            throws MQClientException {
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    messages.forEach(message -> print(topic, "received", message.getKeys()));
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

    private static void print(String topic, String event, String key) {
        System.out.println(
                topic + " " + event + " " + key + " " + System.currentTimeMillis() + " ms");
    }
}
