package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.JMSProducer;
import javax.jms.Message;

/**
 * A JMS queue that feature level 6 stores in runs, delivery ranges and payload lists
 * (docs/design/jms.md#runs-and-ranges). Each kind of message fills more than two packs, and each
 * message has its name as its body and its correlation id. Verification consumes the backlog.
 *
 * <ul>
 *   <li>The {@code held} ones were delivered to a session that was still connected when the nodes
 *       were killed. They form ranges.
 *   <li>The {@code waiting} ones form runs, which have gaps where some were consumed.
 *   <li>The {@code urgent} ones form runs of a higher priority, and expire decades from now.
 * </ul>
 */
final class PackedBacklog implements AutoCloseable {
    static final String QUEUE = "PACKED";

    private static final int COUNT = 150;
    private static final int URGENT_PRIORITY = 7;
    private static final Duration URGENT_LIFETIME = Duration.ofDays(20_000);

    /** The first and the last message of a run, and one in the middle of another. */
    private static final List<String> CONSUMED = List.of("waiting-0", "waiting-63", "waiting-100");

    /** The message that the verification finds through the index of its run. */
    private static final String LOOKED_UP = "waiting-70";

    private final JmsClient client;
    private final List<JMSContext> holders = new ArrayList<>();

    PackedBacklog(Deployment nodes) throws IOException {
        client = new JmsClient(nodes);
    }

    /** Writes the backlog. The {@code held} messages are held until the close. */
    void write(ConsoleApi api) throws Exception {
        try (JMSContext jms = client.factory().createContext(JMSContext.SESSION_TRANSACTED)) {
            send(jms, jms.createProducer(), "held");
            hold();
            send(jms, jms.createProducer(), "waiting");
            send(
                    jms,
                    jms.createProducer()
                            .setPriority(URGENT_PRIORITY)
                            .setTimeToLive(URGENT_LIFETIME.toMillis()),
                    "urgent");
            CONSUMED.forEach(name -> consume(jms, name));
            jms.commit();
        }
        awaitFigures(api, 3 * COUNT - CONSUMED.size(), COUNT);
    }

    /** Closes the consumer, so that it prefetches no later message. Its session keeps the rest. */
    private void hold() throws ReflectiveOperationException {
        JMSContext holder = client.factory().createContext(JMSContext.CLIENT_ACKNOWLEDGE);
        holders.add(holder);
        try (JMSConsumer consumer = holder.createConsumer(holder.createQueue(QUEUE))) {
            for (int i = 0; i < COUNT; i++) {
                receive(consumer);
            }
        }
    }

    /** Checks the order, the delivery count and the expiration of every message. */
    void verify(ConsoleApi api) throws Exception {
        // The held messages return once the master has given up their session's connection.
        awaitFigures(api, 3 * COUNT - CONSUMED.size(), 0);
        List<String> expected = new ArrayList<>();
        names("urgent").forEach(name -> expected.add(describe(name, 1, URGENT_LIFETIME)));
        names("held").forEach(name -> expected.add(describe(name, 2, Duration.ZERO)));
        names("waiting")
                .filter(name -> !CONSUMED.contains(name) && !name.equals(LOOKED_UP))
                .forEach(name -> expected.add(describe(name, 1, Duration.ZERO)));
        try (JMSContext jms = client.factory().createContext()) {
            consume(jms, LOOKED_UP);
            assertEquals(expected, receive(jms, expected.size()));
        }
        awaitFigures(api, 0, 0);
    }

    private static List<String> receive(JMSContext jms, int count) throws JMSException {
        List<String> received = new ArrayList<>();
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(QUEUE))) {
            while (received.size() < count) {
                Message next = receive(consumer);
                assertEquals(next.getJMSCorrelationID(), next.getBody(String.class));
                long lifetimeMs = Math.max(0, next.getJMSExpiration() - next.getJMSTimestamp());
                received.add(
                        describe(
                                next.getJMSCorrelationID(),
                                next.getIntProperty("JMSXDeliveryCount"),
                                Duration.ofMillis(lifetimeMs)));
            }
        }
        return received;
    }

    private static String describe(String name, int deliveries, Duration lifetime) {
        return name + " " + deliveries + " " + lifetime;
    }

    private static void send(JMSContext jms, JMSProducer producer, String kind) {
        names(kind)
                .forEach(name ->
                        producer.setJMSCorrelationID(name).send(jms.createQueue(QUEUE), name));
        jms.commit();
    }

    private static Stream<String> names(String kind) {
        return IntStream.range(0, COUNT).mapToObj(i -> kind + "-" + i);
    }

    private static void consume(JMSContext jms, String name) {
        try (JMSConsumer consumer =
                jms.createConsumer(jms.createQueue(QUEUE), "JMSCorrelationID = '" + name + "'")) {
            assertEquals(name, consumer.receiveBody(String.class, Deployment.TIMEOUT.toMillis()));
        }
    }

    private static Message receive(JMSConsumer consumer) {
        Message message = consumer.receive(Deployment.TIMEOUT.toMillis());
        assertNotNull(message);
        return message;
    }

    private static void awaitFigures(ConsoleApi api, int depth, int delivering) {
        Deployment.eventually()
                .until(
                        () -> figures(api.get("/jms/queues/" + QUEUE)),
                        List.of(depth, delivering)::equals);
    }

    private static List<Integer> figures(JsonNode queue) {
        return List.of(queue.required("depth").asInt(), queue.required("delivering").asInt());
    }

    @Override
    public void close() throws IOException {
        holders.forEach(JMSContext::close);
        client.close();
    }
}
