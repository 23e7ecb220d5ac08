package io.waystation.benchmark;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;

import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** Runs the workloads on the RocketMQ client, configured by {@link Clients}. */
final class RocketMqClientLoad implements ClientLoad {
    private final String nameServer;
    private final DefaultMQProducer producer;

    RocketMqClientLoad(String nameServer) {
        this.nameServer = nameServer;
        producer = Clients.producer(nameServer);
    }

    @Override
    public void send(String topic, byte[] body) throws Exception {
        producer.send(new Message(topic, body));
    }

    @Override
    public void sendAsync(String topic, byte[] body, Consumer<Boolean> callback) throws Exception {
        producer.send(
                new Message(topic, body),
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        callback.accept(true);
                    }

                    @Override
                    public void onException(Throwable failure) {
                        callback.accept(false);
                    }
                });
    }

    @Override
    public void consume(String topic, String group, CountDownLatch remaining) throws Exception {
        DefaultMQPushConsumer consumer =
                Clients.consumer(nameServer, group, topic, message -> remaining.countDown());
        remaining.await();
        consumer.shutdown();
    }

    /** Consumes with POP. The RocketMQ client acknowledges each message in a separate request. */
    @Override
    public void pop(String topic, String group, CountDownLatch remaining) throws Exception {
        DefaultMQPushConsumer consumer =
                Clients.popConsumer(nameServer, group, topic, message -> remaining.countDown());
        remaining.await();
        consumer.shutdown();
    }

    @Override
    public void close() {
        producer.shutdown();
    }
}
