package io.waystation.interop;

import io.openmessaging.api.Action;
import io.openmessaging.api.MessageListener;
import io.openmessaging.api.MessagingAccessPoint;
import io.openmessaging.api.OMS;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.OpenTelemetryInterceptor;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.jms.WaystationConnectionFactory;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import javax.jms.BytesMessage;
import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.Session;

/**
 * Runs under OpenTelemetry's agent. Each kind of client sends one message in a trace of its own,
 * and each kind of reader prints whether its listener runs in that trace.
 */
final class TracedApplication {
    static final String TOPIC = "traced";

    private final Map<String, String> traces = new ConcurrentHashMap<>();
    private final Set<String> deliveries = ConcurrentHashMap.newKeySet();
    private final CountDownLatch missing = new CountDownLatch(16);

    private interface Sender {
        void send(byte[] body) throws Exception;
    }

    public static void main(String[] arguments) {
        try {
            new TracedApplication().run(arguments[0]);
        } catch (Exception e) {
            e.printStackTrace(System.out);
        }
        Runtime.getRuntime().halt(0);
    }

    private void run(String nameServer) throws Exception {
        Map<String, Sender> senders =
                Map.of(
                        "waystation",
                        waystation(nameServer),
                        "sofamq",
                        sofaMq(nameServer),
                        "rocketmq",
                        rocketMq(nameServer),
                        "jms",
                        jms(nameServer));
        for (Map.Entry<String, Sender> sender : senders.entrySet()) {
            Span span =
                    GlobalOpenTelemetry.getTracer("shop")
                            .spanBuilder("checkout")
                            .setNoParent()
                            .startSpan();
            traces.put(sender.getKey(), span.getSpanContext().getTraceId());
            try (var _ = span.makeCurrent()) {
                sender.getValue().send(sender.getKey().getBytes(StandardCharsets.UTF_8));
            }
            span.end();
        }
        boolean _ = missing.await(3, TimeUnit.MINUTES);
    }

    private void received(String reader, byte[] body) {
        String sender = new String(body, StandardCharsets.UTF_8);
        boolean isJoined = Span.current().getSpanContext().getTraceId().equals(traces.get(sender));
        if (deliveries.add(sender + reader)) {
            System.out.println((isJoined ? "joined " : "broken ") + sender + " " + reader);
            missing.countDown();
        }
    }

    private Sender waystation(String nameServer) {
        Waystation client =
                Waystation.connect(
                        ClientOptions.of(nameServer)
                                .interceptor(OpenTelemetryInterceptor.global()));
        client.consumer(
                ConsumerOptions.group("waystation").subscribe(TOPIC, "*"),
                message -> received("waystation", message.body()));
        var producer = client.producer(ProducerOptions.group("waystation").timeoutMs(60_000));
        return body -> producer.send(io.waystation.client.Message.of(TOPIC, body));
    }

    private Sender sofaMq(String nameServer) {
        Properties properties = new Properties();
        properties.putAll(
                Map.of(
                        "groupId",
                        "sofamq",
                        "openTelemetry",
                        "true",
                        "sendMsgTimeoutMillis",
                        "60000"));
        MessagingAccessPoint point =
                OMS.builder().driver("sofamq").endpoint(nameServer).build(new Properties());
        var consumer = point.createConsumer(properties);
        MessageListener listener =
                (message, _) -> {
                    received("sofamq", message.getBody());
                    return Action.CommitMessage;
                };
        consumer.subscribe(TOPIC, "*", listener);
        consumer.start();
        var producer = point.createProducer(properties);
        producer.start();
        return body -> producer.send(new io.openmessaging.api.Message(TOPIC, "tag", body));
    }

    private Sender rocketMq(String nameServer) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("rocketmq");
        consumer.setNamesrvAddr(nameServer);
        consumer.subscribe(TOPIC, "*");
        MessageListenerConcurrently listener =
                (messages, _) -> {
                    received("rocketmq", messages.getFirst().getBody());
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        DefaultMQProducer producer = new DefaultMQProducer("rocketmq");
        producer.setNamesrvAddr(nameServer);
        producer.start();
        return body -> producer.send(new Message(TOPIC, body), 60_000);
    }

    private Sender jms(String nameServer) throws JMSException {
        Connection connection =
                new WaystationConnectionFactory("waystation://" + nameServer).createConnection();
        Session receiving = connection.createSession();
        receiving
                .createConsumer(receiving.createTopic(TOPIC))
                .setMessageListener(new JmsListener());
        connection.start();
        Session sending = connection.createSession();
        return body -> {
            BytesMessage message = sending.createBytesMessage();
            message.writeBytes(body);
            sending.createProducer(sending.createTopic(TOPIC)).send(message);
        };
    }

    private final class JmsListener implements javax.jms.MessageListener {
        @Override
        public void onMessage(javax.jms.Message message) {
            try {
                received("jms", message.getBody(byte[].class));
            } catch (JMSException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
