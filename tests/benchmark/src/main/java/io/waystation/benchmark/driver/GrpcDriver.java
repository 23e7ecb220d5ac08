package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Sender;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Workload;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.producer.Producer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** RocketMQ's gRPC client, in plaintext. */
public final class GrpcDriver implements Driver {
    private static final ClientServiceProvider CLIENTS = ClientServiceProvider.loadService();

    private final ClientConfiguration configuration;
    private final Producer producer;

    public GrpcDriver(Target target) throws ClientException {
        configuration =
                ClientConfiguration.newBuilder()
                        .setEndpoints(target.address())
                        .enableSsl(false)
                        .setRequestTimeout(Duration.ofSeconds(30))
                        .build();
        producer = CLIENTS.newProducerBuilder().setClientConfiguration(configuration).build();
    }

    @Override
    public void probe() throws Exception {
        sender(SEND_TOPIC).send(Bodies.ONE_KIB.next());
    }

    @Override
    public Workload workload(Mode mode) throws ClientException {
        if (mode == Mode.POP) {
            return new GrpcReceiveLoad(
                    new SendLoad(() -> sender(BACKLOG_TOPIC)),
                    CLIENTS.newSimpleConsumerBuilder()
                            .setClientConfiguration(configuration)
                            .setConsumerGroup("G")
                            .setSubscriptionExpressions(
                                    Map.of(BACKLOG_TOPIC, FilterExpression.SUB_ALL))
                            .setAwaitDuration(Duration.ofSeconds(5))
                            .build());
        }
        SendLoad sends = new SendLoad(() -> sender(SEND_TOPIC));
        return length -> sends.run(mode, length);
    }

    private Sender sender(String topic) {
        return new Sender() {
            @Override
            public void send(byte[] body) throws ClientException {
                producer.send(message(body));
            }

            @Override
            public void sendAsync(byte[] body, Consumer<Boolean> callback) {
                var _ =
                        producer.sendAsync(message(body))
                                .whenComplete((_, failure) -> callback.accept(failure == null));
            }

            private Message message(byte[] body) {
                return CLIENTS.newMessageBuilder().setTopic(topic).setBody(body).build();
            }
        };
    }

    @Override
    public void close() {
        try {
            producer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
