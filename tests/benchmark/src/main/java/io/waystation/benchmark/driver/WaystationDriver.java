package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Sender;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.TopicDriver;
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
import io.waystation.wire.Credentials;
import io.waystation.wire.net.TlsOptions;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Waystation's client with its default settings. */
public final class WaystationDriver implements TopicDriver {
    private static final int POP_BATCH_SIZE = 256;
    private static final long POP_WAIT_MS = 1_000;

    private final Waystation client;
    private final Producer producer;

    public WaystationDriver(Target target) {
        ClientOptions options = ClientOptions.of(target.address());
        if (target.authority() != null) {
            options = options.tls(TlsOptions.trusting(target.authority()));
        }
        if (target.hasAccessControl()) {
            options = options.credentials(new Credentials(Target.USER, Target.SECRET));
        }
        client = Waystation.connect(options);
        producer = client.producer(ProducerOptions.group("P-own").timeoutMs(10_000));
    }

    @Override
    public Sender sender(String topic) {
        return new Sender() {
            @Override
            public void send(byte[] body) {
                producer.send(Message.of(topic, body));
            }

            @Override
            public void sendAsync(byte[] body, Consumer<Boolean> callback) {
                var _ =
                        producer.sendAsync(Message.of(topic, body))
                                .whenComplete((_, failure) -> callback.accept(failure == null));
            }
        };
    }

    @Override
    public Runnable subscribe(String topic, Consumer<byte[]> listener) {
        ConsumerOptions options =
                ConsumerOptions.group("G-" + UUID.randomUUID())
                        .subscribe(topic)
                        .startFrom(StartFrom.earliest());
        return client.consumer(options, message -> listener.accept(message.body()))::close;
    }

    @Override
    public Runnable pop(String topic, Consumer<byte[]> listener) {
        AtomicBoolean isStopped = new AtomicBoolean();
        CompletableFuture<Void> popping =
                CompletableFuture.runAsync(() -> popUntil(isStopped, topic, listener));
        return () -> {
            isStopped.set(true);
            popping.join();
        };
    }

    private void popUntil(AtomicBoolean isStopped, String topic, Consumer<byte[]> listener) {
        PopOptions options =
                PopOptions.group("G-" + UUID.randomUUID())
                        .subscribe(topic)
                        .startFrom(StartFrom.earliest());
        try (PopConsumer consumer = client.popConsumer(options)) {
            while (!isStopped.get()) {
                List<PoppedMessage> popped = consumer.pop(POP_BATCH_SIZE, POP_WAIT_MS);
                consumer.acknowledge(popped);
                popped.forEach(each -> listener.accept(each.message().body()));
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
