package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jmstests.JakartaBridge;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Passes every type of body between each pair of protocols. The manual has the resulting table. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ConversionsTest {
    private static final long WAIT_MS = 30_000;
    private static final String TEXT = "größe \uD83D\uDE00";
    private static final String BYTES = "a\0b";

    private final String queue = "CONVERT." + UUID.randomUUID();
    private final String topic = queue.replace('.', '-');
    private final TestCluster node = QueuePlugins.shared().cluster();

    enum Side {
        JMS,
        OPENWIRE,
        AMQP,
        STOMP,
        LINKED_TOPIC
    }

    static Stream<Arguments> pairs() {
        return Stream.of(Side.values())
                .flatMap(from ->
                        Stream.of(Side.values())
                                .filter(to -> from != Side.LINKED_TOPIC || to != from)
                                .map(to -> Arguments.of(from, to)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void everyBodyArrivesInTheNearestForm(Side from, Side to) throws Exception {
        if (from == Side.LINKED_TOPIC || to == Side.LINKED_TOPIC) {
            try (ApiClient api = node.administrator()) {
                api.put("/jms/queues/" + queue, Map.of("rocketmqTopic", topic));
            }
        }
        switch (from) {
            case STOMP -> sendWithStomp();
            case LINKED_TOPIC -> sendToTopic();
            default -> sendWithJms(from);
        }
        List<String> expected = expected(from, to);
        assertEquals(
                to == Side.LINKED_TOPIC ? expected.stream().sorted().toList() : expected,
                switch (to) {
                    case STOMP -> receiveWithStomp(expected.size());
                    case LINKED_TOPIC -> receiveFromTopic(expected.size());
                    default -> receiveWithJms(to, expected.size());
                });
    }

    private static List<String> expected(Side from, Side to) {
        List<String> all =
                switch (to) {
                    case STOMP ->
                            List.of(
                                    "text " + TEXT,
                                    "bytes " + BYTES,
                                    "application/json {\"n\":7}",
                                    "application/json [\"a\",7]",
                                    "application/x-java-serialized-object",
                                    "text ");
                    case LINKED_TOPIC ->
                            List.of(
                                    "text " + TEXT,
                                    "bytes " + BYTES,
                                    "map",
                                    "stream",
                                    "object",
                                    "none");
                    default ->
                            List.of(
                                    "text " + TEXT,
                                    "bytes " + BYTES,
                                    "map 7",
                                    "stream a 7",
                                    "object " + TEXT,
                                    "none");
                };
        return switch (from) {
            case STOMP -> all.subList(0, 2);
            case LINKED_TOPIC -> all.subList(1, 2);
            default -> all;
        };
    }

    private ConnectionFactory factory(Side side) {
        return switch (side) {
            case OPENWIRE ->
                    new ActiveMQConnectionFactory(
                            "tcp://127.0.0.1:"
                                    + QueuePlugins.shared().port("openwire")
                                    + "?jms.trustAllPackages=true");
            case AMQP ->
                    new JmsConnectionFactory(
                            "amqp://127.0.0.1:" + QueuePlugins.shared().port("amqp"));
            default ->
                    (ConnectionFactory)
                            JakartaBridge.convert(new WaystationConnectionFactory(node.url()));
        };
    }

    private void sendWithJms(Side side) throws JMSException {
        try (Connection connection = factory(side).createConnection()) {
            Session session = connection.createSession();
            BytesMessage bytes = session.createBytesMessage();
            bytes.writeBytes(BYTES.getBytes(StandardCharsets.UTF_8));
            MapMessage map = session.createMapMessage();
            map.setInt("n", 7);
            StreamMessage stream = session.createStreamMessage();
            stream.writeString("a");
            stream.writeLong(7);
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (Message message :
                    List.of(
                            session.createTextMessage(TEXT),
                            bytes,
                            map,
                            stream,
                            session.createObjectMessage(TEXT),
                            session.createMessage())) {
                message.setStringProperty("colour", "red");
                producer.send(message);
            }
        }
    }

    private void sendWithStomp() throws IOException {
        try (StompClient client = StompClient.connect(QueuePlugins.shared().port("stomp"), "1.2")) {
            client.confirm("SEND", TEXT, "destination:/queue/" + queue, "colour:red");
            client.confirm(
                    "SEND", BYTES, "destination:/queue/" + queue, "colour:red", "content-length:3");
        }
    }

    private void sendToTopic() throws Exception {
        try (Waystation client = node.connect()) {
            node.await("the topic", () -> client.admin().topics().contains(topic));
            client.producer(ProducerOptions.group(topic))
                    .send(
                            io.waystation.client.Message.of(
                                            topic, BYTES.getBytes(StandardCharsets.UTF_8))
                                    .withProperty("colour", "red"));
        }
    }

    private List<String> receiveWithJms(Side side, int count) throws JMSException {
        List<String> received = new ArrayList<>();
        try (Connection connection = factory(side).createConnection()) {
            connection.start();
            Session session = connection.createSession();
            MessageConsumer consumer =
                    session.createConsumer(session.createQueue(queue), "colour = 'red'");
            while (received.size() < count) {
                received.add(
                        switch (consumer.receive(WAIT_MS)) {
                            case null -> "nothing";
                            case TextMessage text -> "text " + text.getText();
                            case BytesMessage bytes ->
                                    "bytes "
                                            + new String(
                                                    bytes.getBody(byte[].class),
                                                    StandardCharsets.UTF_8);
                            case MapMessage map -> "map " + (Integer) map.getObject("n");
                            case StreamMessage stream ->
                                    "stream "
                                            + stream.readObject()
                                            + " "
                                            + (Long) stream.readObject();
                            case ObjectMessage object -> "object " + object.getObject();
                            default -> "none";
                        });
            }
        }
        return received;
    }

    private List<String> receiveWithStomp(int count) throws IOException {
        List<String> received = new ArrayList<>();
        try (StompClient client = StompClient.connect(QueuePlugins.shared().port("stomp"), "1.2")) {
            client.write("SUBSCRIBE", "", "id:s", "destination:/queue/" + queue);
            while (received.size() < count) {
                StompClient.Frame frame = client.expect("MESSAGE");
                assertEquals("red", frame.get("colour"));
                String type =
                        frame.headers()
                                .getOrDefault(
                                        "content-type",
                                        frame.get("content-length") == null ? "text" : "bytes");
                received.add(
                        type.contains("serialized") && frame.body().contains("größe")
                                ? type
                                : type + " " + frame.body());
            }
        }
        return received;
    }

    private List<String> receiveFromTopic(int count) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        try (Waystation client = node.connect()) {
            node.await("the topic", () -> client.admin().topics().contains(topic));
            client.consumer(
                    ConsumerOptions.group(topic)
                            .subscribeSql(topic, "colour = 'red'")
                            .startFrom(StartFrom.earliest())
                            .ordered(),
                    message -> {
                        String type = message.properties().get("JMSBodyType");
                        received.add(
                                type.matches("text|bytes")
                                        ? type
                                                + " "
                                                + new String(message.body(), StandardCharsets.UTF_8)
                                        : type);
                    });
            node.await("the copies", () -> received.size() == count);
        }
        return received.stream().sorted().toList();
    }
}
