package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.Reading;
import io.waystation.system.WithClients;
import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Tests delay levels, timer messages and the recall of timer messages. */
final class DelayedDeliveryTest extends BrokerTest {
    private static final int ONE_SECOND = 1;
    private static final int FIVE_SECONDS = 2;
    private static final long LEVEL_1_MS = 1_000;
    private static final long LEVEL_2_MS = 5_000;

    /** The delay of a message that the test recalls before it is due. */
    private static final long SOON_MS = 5_000;

    /**
     * The delay of the message that {@link #timersAndRecallsSurviveKill} recalls before it kills
     * the server.
     */
    private static final long AFTER_KILL_MS = 9_000;

    private static final int MESSAGE_ILLEGAL = 13;
    private static final int ILLEGAL_OPERATION = 604;

    /** Runs a test with each client that supports timer messages. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest(name = "{0}")
    @WithClients({ClientVersion.V5_5_0, ClientVersion.V5_5_0_BINARY})
    @interface EachClientWithTimers {}

    @EachClient
    void delayLevelsDeliverWhenDue(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        Producer producer = client.producer("P-" + group);
        long sentMs = System.currentTimeMillis();
        Outgoing message =
                Outgoing.of(topic, "level 2").tagged("A").with(Map.of("own", "property"));
        Sent second = producer.send(message.delayed(FIVE_SECONDS), queue);
        Sent first = producer.send(Outgoing.of(topic, "level 1").delayed(ONE_SECOND), queue);
        assertTrue(first.ok() && second.ok());

        List<Received> received = awaitQueue(client, queue, 2);
        assertEquals(2, received.size());
        assertNotEarly(withBody(received, "level 1"), sentMs + LEVEL_1_MS);
        Received later = withBody(received, "level 2");
        assertNotEarly(later, sentMs + LEVEL_2_MS);
        assertEquals(queue, later.queue());
        assertEquals("A", later.tags());
        assertEquals(second.msgId(), later.msgId());
        Map<String, String> properties = later.properties();
        assertEquals("property", properties.get("own"));
        assertEquals("2", properties.get("DELAY"));
    }

    @EachVersion
    @OwnServer
    void delayedMessagesAreDeliveredOnceAfterKill(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        Producer producer = client.producer("P-" + group);
        long sentMs = System.currentTimeMillis();
        producer.send(Outgoing.of(topic, "due meanwhile").delayed(ONE_SECOND), queue);
        producer.send(Outgoing.of(topic, "due later").delayed(FIVE_SECONDS), queue);
        killServer();

        RocketClient next = connect(version);
        List<Received> received = awaitQueue(next, queue, 2);
        assertEquals(2, received.size());
        assertNotEarly(withBody(received, "due meanwhile"), sentMs + LEVEL_1_MS);
        assertNotEarly(withBody(received, "due later"), sentMs + LEVEL_2_MS);
        killServer();
        assertEquals(2, awaitQueue(connect(version), queue, 2).size(), "delivered again");
    }

    @EachClientWithTimers
    void timersDeliverWhenDue(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        Producer producer = client.producer("P-" + group);
        long nowMs = System.currentTimeMillis();
        producer.send(Outgoing.of(topic, "later").deliveredAt(nowMs + 2_345), queue);
        producer.send(Outgoing.of(topic, "past").deliveredAt(nowMs - 1_000), queue);
        List<Received> received = awaitQueue(client, queue, 2);
        assertEquals(2, received.size());
        assertNotEarly(withBody(received, "past"), nowMs);
        Received later = withBody(received, "later");
        assertNotEarly(later, nowMs + 2_345);
        assertEquals(Long.toString(nowMs + 2_345), later.properties().get("TIMER_DELIVER_MS"));
        assertEquals(
                List.of("TIMER_DELIVER_MS"),
                later.properties().keySet().stream()
                        .filter(name -> name.startsWith("TIMER_"))
                        .toList());
    }

    @EachClientWithTimers
    void recalledMessagesAreNotDelivered(ClientVersion version) {
        RocketClient client = connect(version);
        emptyQueue(client);
        Producer producer = client.producer("P-" + group);
        Recalled recalled = sendAndRecall(producer, SOON_MS);
        Recalled distant = sendAndRecall(producer, 3_600_000);
        assertFalse(producer.recall(topic, distant.handle()).isEmpty(), "a recall is repeatable");
        String other =
                producer.sendRecallable(
                        Outgoing.of(topic, "delivered").deliveredAt(recalled.dueMs() + 1));
        await().ignoreExceptions().until(() -> bodies(client, 0).contains("delivered"));
        assertFalse(bodies(client, 0).contains(recalled.body()));
        assertRecallRefused(() -> producer.recall(topic, other));
    }

    @EachClientWithTimers
    @OwnServer
    void timersAndRecallsSurviveKill(ClientVersion version) {
        RocketClient client = connect(version);
        emptyQueue(client);
        Producer producer = client.producer("P-" + group);
        Recalled before = sendAndRecall(producer, AFTER_KILL_MS);
        long laterMs = before.dueMs() + TimeUnit.HOURS.toMillis(1);
        String after = producer.sendRecallable(Outgoing.of(topic, "b").deliveredAt(laterMs));
        long dueMs = before.dueMs() + 1;
        producer.send(Outgoing.of(topic, "c").deliveredAt(dueMs));
        producer.send(
                Outgoing.of(topic, "years").deliveredAt(dueMs + TimeUnit.DAYS.toMillis(9 * 365)));
        killServer();
        RocketClient next = connect(version);
        assertFalse(next.producer("P-" + group).recall(topic, after).isEmpty());
        await().ignoreExceptions().until(() -> bodies(next, 0).contains("c"));
        assertTrue(System.currentTimeMillis() >= dueMs);
        Set<String> delivered = bodies(next, 0);
        for (String body : List.of(before.body(), "b", "years")) {
            assertFalse(delivered.contains(body), body);
        }
    }

    /** A message that was recalled before it was due. */
    private record Recalled(String body, String handle, long dueMs) {}

    /** Sends a timer message that is due after {@code delayMs}, and recalls it. */
    private Recalled sendAndRecall(Producer producer, long delayMs) {
        String body = "recalled";
        long dueMs = System.currentTimeMillis() + delayMs;
        String handle = producer.sendRecallable(Outgoing.of(topic, body).deliveredAt(dueMs));
        assertFalse(producer.recall(topic, handle).isEmpty());
        return new Recalled(body, handle, dueMs);
    }

    private static void assertRecallRefused(Executable recall) {
        assertEquals(ILLEGAL_OPERATION, assertThrows(ClientFailure.class, recall).code());
    }

    @Test
    void refusesATimeTooFarAhead() {
        Producer producer = connect(ClientVersion.V5_5_0).producer("P-" + group);
        long farMs = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(100_000);
        ClientFailure failure =
                assertThrows(
                        ClientFailure.class,
                        () -> producer.send(Outgoing.of(topic, "far").deliveredAt(farMs)));
        assertEquals(MESSAGE_ILLEGAL, failure.code());
    }

    private Set<String> bodies(RocketClient client, int count) {
        return Set.copyOf(Reading.bodies(Reading.topic(client, topic, count)));
    }

    private static Received withBody(List<Received> received, String body) {
        return received.stream().filter(it -> it.body().equals(body)).findFirst().orElseThrow();
    }

    private static List<Received> awaitQueue(RocketClient client, QueueRef queue, int count) {
        return Reading.topic(client, queue.topic(), count + 1).stream()
                .filter(message -> message.queue().id() == queue.id())
                .toList();
    }

    /**
     * Asserts that a message was not delivered before it was due. Late delivery is not checked
     * here; the broker's {@code TimerTest} covers it in simulated time.
     */
    private static void assertNotEarly(Received message, long dueMs) {
        long storedMs = message.storedMs();
        assertTrue(storedMs >= dueMs, () -> message.body() + " early by " + (dueMs - storedMs));
    }
}
