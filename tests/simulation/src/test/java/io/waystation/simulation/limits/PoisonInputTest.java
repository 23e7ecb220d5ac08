package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.body;
import static io.waystation.simulation.limits.Requests.committingPull;
import static io.waystation.simulation.limits.Requests.onQueue;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.sendBack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Queue;
import io.waystation.internal.call.DeadLetterCalls.Range;
import io.waystation.internal.call.DeadLetterCalls.Redeliver;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/**
 * Tests that a single request at a size or value limit neither stops the group nor blocks other
 * messages.
 */
final class PoisonInputTest {
    private static final String LARGE_VALUE = "x".repeat(32_625);

    /** The properties that RocketMQ's producer sends for a message with one large user property. */
    static final String LARGE_PROPERTIES =
            property("large", LARGE_VALUE)
                    + property("UNIQ_KEY", "A".repeat(56))
                    + property("WAIT", true);

    private OneBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new OneBroker(directory);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void retriesAMessageWithLargePropertiesAndDeliversLaterTimers() {
        broker.ok(send("Orders", "large", LARGE_PROPERTIES));
        broker.ok(sendBack("g", broker.message("Orders", 0), 0));
        broker.ok(send("Other", "timer", property("DELAY", 1)));

        assertEquals("timer", body(broker.message("Other", 0)));
        StoredMessage retry = broker.message("%RETRY%g", 0);
        assertIntact(retry);
        broker.ok(sendBack("g", retry, -1));
        assertIntact(broker.message("%DLQ%g", 0));
    }

    static void assertIntact(StoredMessage message) {
        assertEquals(LARGE_VALUE, message.property("large"));
        assertEquals("A".repeat(56), message.property("UNIQ_KEY"));
        assertEquals("Orders", message.property("RETRY_TOPIC"));
    }

    @Test
    void redeliversAPoppedMessageWithLargeProperties() {
        broker.ok(send("Orders", "large", LARGE_PROPERTIES));
        broker.ok(pop("g", "Orders", 1));
        assertIntact(broker.receive(() -> pop("g", "Orders", 60_000)).getFirst());
    }

    @Test
    void refusesPropertiesThatLeaveNoRoomForTheOriginalTopic() {
        broker.expect(
                ResponseCode.MESSAGE_ILLEGAL, send("T".repeat(127), "large", LARGE_PROPERTIES));
    }

    @Test
    void deadLettersALargeMessageThatAnOrderlyConsumerSendsBackItself() {
        String added =
                property("RETRY_TOPIC", "Orders")
                        + property("ORIGIN_MESSAGE_ID", "B".repeat(32))
                        + property("CLUSTER", "DefaultCluster")
                        + property("MIN_OFFSET", 0)
                        + property("MAX_OFFSET", 1)
                        + property("CONSUME_START_TIME", 1_700_000_000_000L)
                        + property("RECONSUME_TIME", 17)
                        + property("MAX_RECONSUME_TIMES", 16)
                        + property("DELAY", 19);
        broker.ok(
                send("%RETRY%g", "large", LARGE_PROPERTIES + added)
                        .add("reconsumeTimes", 17)
                        .add("maxReconsumeTimes", 16));
        assertIntact(broker.message("%DLQ%g", 0));
    }

    @Test
    void retriesAndRedeliversACopyWhosePropertiesLeaveNoRoom() {
        String value = "x".repeat(Short.MAX_VALUE - 2);
        broker.ok(
                Requests.with(
                        send("Orders", "full", "p\1" + value),
                        "producerGroup",
                        Deduplication.EXEMPT_GROUP));
        broker.ok(sendBack("g", broker.message("Orders", 0), 0));
        broker.ok(sendBack("g", broker.message("%RETRY%g", 0), -1));
        assertEquals(value, broker.message("%DLQ%g", 0).property("p"));

        broker.ok(
                onQueue(RequestCode.UPDATE_CONSUMER_OFFSET, "g", "%RETRY%g", 0)
                        .add("commitOffset", 1));
        broker.ok(
                Requests.call(
                        DeadLetterCalls.REDELIVER,
                        new Redeliver(new Range(new Queue("g", 0), 0, 1), false)));
        assertEquals(value, broker.message("%RETRY%g", 1).property("p"));
    }

    @Test
    void refusesToCommitAnOffsetForAnOverlongGroupName() {
        broker.ok(send("T", "first", ""));
        broker.expect(ResponseCode.INVALID_PARAMETER, committingPull("g".repeat(391), "T"));
        broker.ok(onQueue(RequestCode.UPDATE_CONSUMER_OFFSET, "g", "T", 0).add("commitOffset", 1));
        broker.ok(send("T", "second", ""));
    }

    @Test
    void retriesAMessageWithAnyReconsumeCount() {
        int offset = 0;
        for (int times : new int[] {-5, Integer.MAX_VALUE - 1}) {
            broker.ok(send("T", "body", "").add("reconsumeTimes", times));
            broker.ok(
                    sendBack("g", broker.message("T", offset), 0)
                            .add("maxReconsumeTimes", Integer.MAX_VALUE));
            assertEquals(times + 1, broker.message("%RETRY%g", offset++).reconsumeTimes());
        }
    }

    @Test
    void ownClientAcknowledgesARetryWithoutRoomForItsReceipt() {
        broker.ok(send("Orders", "large", LARGE_PROPERTIES));
        broker.ok(pop("g", "Orders", 1));
        try (Waystation client = Waystation.connect(ClientOptions.of(broker.nameServer()));
                PopConsumer consumer =
                        client.popConsumer(PopOptions.group("g").subscribe("Orders"))) {
            consumer.acknowledge(consumer.pop(1, OneBroker.TIMEOUT_MS).getFirst());
        }
        assertEquals(
                1,
                broker.ok(onQueue(RequestCode.QUERY_CONSUMER_OFFSET, "g", "%RETRY%g+Orders", 0))
                        .requiredLong("offset"));
    }

    @Test
    void raisesAnAlarmForAPopRetryThatCannotBeWritten() {
        broker.ok(Requests.with(Requests.createTopic("%RETRY%g+T", 1, 1), "perm", 4));
        broker.ok(send("T", "blocked", ""));
        broker.ok(pop("g", "T", 1));
        broker.await("the alarm", () -> broker.setAside().equals(List.of("g")));
        broker.ok(send("T", "next", ""));
        assertEquals("next", body(broker.receive(() -> pop("g", "T", 60_000)).getFirst()));
    }
}
