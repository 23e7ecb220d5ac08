package io.waystation.benchmark;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.PoppedMessage;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** Runs the workloads on Waystation's client with its default settings. */
final class OwnClientLoad implements ClientLoad {
    private static final int POP_BATCH_SIZE = 256;
    private static final long POP_WAIT_MS = 1_000;

    private final Waystation client;
    private final Producer producer;

    OwnClientLoad(String nameServer) {
        client = Waystation.connect(ClientOptions.of(nameServer));
        producer = client.producer(ProducerOptions.group("P-own").timeoutMs(10_000));
    }

    @Override
    public void send(String topic, byte[] body) {
        producer.send(Message.of(topic, body));
    }

    @Override
    public void sendAsync(String topic, byte[] body, Consumer<Boolean> callback) {
        var unused =
                producer.sendAsync(Message.of(topic, body))
                        .whenComplete((receipt, failure) -> callback.accept(failure == null));
    }

    @Override
    public void consume(String topic, String group, CountDownLatch remaining) throws Exception {
        ConsumerOptions options =
                ConsumerOptions.group(group).subscribe(topic).startFrom(StartFrom.earliest());
        try (var unused = client.consumer(options, message -> remaining.countDown())) {
            remaining.await();
        }
    }

    @Override
    public void pop(String topic, String group, CountDownLatch remaining) {
        PopOptions options =
                PopOptions.group(group).subscribe(topic).startFrom(StartFrom.earliest());
        try (PopConsumer consumer = client.popConsumer(options)) {
            while (remaining.getCount() > 0) {
                List<PoppedMessage> popped = consumer.pop(POP_BATCH_SIZE, POP_WAIT_MS);
                consumer.acknowledge(popped);
                popped.forEach(message -> remaining.countDown());
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
