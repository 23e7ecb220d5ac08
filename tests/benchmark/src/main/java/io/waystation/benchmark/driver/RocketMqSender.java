package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Sender;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Sends to topics picked at random. A flush or replication timeout counts as a failure. */
record RocketMqSender(DefaultMQProducer producer, List<String> topics) implements Sender {
    @Override
    public void send(byte[] body) throws Exception {
        requireStored(producer.send(new Message(nextTopic(), body)));
    }

    @Override
    public void sendBatch(List<byte[]> bodies) throws Exception {
        String topic = nextTopic();
        requireStored(
                producer.send(bodies.stream().map(body -> new Message(topic, body)).toList()));
    }

    @Override
    public void sendAsync(byte[] body, Consumer<Boolean> callback) throws Exception {
        producer.send(
                new Message(nextTopic(), body),
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        callback.accept(result.getSendStatus() == SendStatus.SEND_OK);
                    }

                    @Override
                    public void onException(Throwable failure) {
                        callback.accept(false);
                    }
                });
    }

    private String nextTopic() {
        return topics.get(ThreadLocalRandom.current().nextInt(topics.size()));
    }

    private static void requireStored(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException(result.toString());
        }
    }
}
