package io.waystation.benchmark.driver;

import com.alipay.sofa.sofamq.client.PropertyKeyConst;

import io.openmessaging.api.Action;
import io.openmessaging.api.Message;
import io.openmessaging.api.MessageListener;
import io.openmessaging.api.MessagingAccessPoint;
import io.openmessaging.api.OMS;
import io.openmessaging.api.OnExceptionContext;
import io.openmessaging.api.Producer;
import io.openmessaging.api.SendCallback;
import io.openmessaging.api.SendResult;
import io.waystation.benchmark.load.Sender;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.TopicDriver;

import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Runs the workloads on the OpenMessaging driver, with as many listener threads as Waystation's
 * client has.
 */
public final class OpenMessagingDriver implements TopicDriver {
    private final MessagingAccessPoint accessPoint;
    private final Producer producer;

    public OpenMessagingDriver(Target target) {
        accessPoint = OMS.builder().driver("sofamq").endpoint(target.address()).build();
        producer = accessPoint.createProducer(properties("P-driver"));
        producer.start();
    }

    private static Properties properties(String group) {
        Properties properties = new Properties();
        properties.setProperty(PropertyKeyConst.GROUP_ID, group);
        properties.setProperty(PropertyKeyConst.SEND_MSG_TIMEOUT_MILLIS, "10000");
        properties.setProperty(PropertyKeyConst.CONSUME_THREAD_NUMS, "16");
        properties.setProperty("consumeFromWhere", "CONSUME_FROM_FIRST_OFFSET");
        return properties;
    }

    @Override
    public Sender sender(String topic) {
        return new Sender() {
            @Override
            public void send(byte[] body) {
                producer.send(new Message(topic, null, body));
            }

            @Override
            public void sendAsync(byte[] body, Consumer<Boolean> callback) {
                producer.sendAsync(
                        new Message(topic, null, body),
                        new SendCallback() {
                            @Override
                            public void onSuccess(SendResult result) {
                                callback.accept(true);
                            }

                            @Override
                            public void onException(OnExceptionContext context) {
                                callback.accept(false);
                            }
                        });
            }
        };
    }

    @Override
    public Runnable subscribe(String topic, Consumer<byte[]> listener) {
        var consumer = accessPoint.createConsumer(properties("G-" + UUID.randomUUID()));
        MessageListener committing =
                (message, _) -> {
                    listener.accept(message.getBody());
                    return Action.CommitMessage;
                };
        consumer.subscribe(topic, "*", committing);
        consumer.start();
        return consumer::shutdown;
    }

    @Override
    public void close() {
        producer.shutdown();
    }
}
