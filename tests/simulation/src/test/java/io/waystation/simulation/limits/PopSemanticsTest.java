package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.bodies;
import static io.waystation.simulation.limits.Requests.body;
import static io.waystation.simulation.limits.Requests.createTopic;
import static io.waystation.simulation.limits.Requests.messages;
import static io.waystation.simulation.limits.Requests.onQueue;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.reset;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.with;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.PopCheck;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests the POP behavior on which RocketMQ's clients and its proxy rely. */
final class PopSemanticsTest {
    private static final long HOUR_MS = 3_600_000;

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
    void anAcknowledgementWakesAnOrderedPoll() {
        broker.ok(send("T", "a", ""));
        broker.ok(send("T", "b", ""));
        RemotingCommand first = broker.ok(ordered("1"));
        var waiting = broker.start(waiting(ordered("2")));
        broker.expect(ResponseCode.POLLING_TIMEOUT, ordered("3"));

        broker.ok(acknowledge(first));
        assertEquals(List.of("b"), bodies(waiting.join()));
    }

    @Test
    void aRepeatedAttemptGetsTheSameMessageWithoutCountingARetry() {
        broker.ok(send("T", "a", ""));
        broker.ok(send("T", "b", ""));
        broker.ok(ordered("1"));
        broker.ok(ordered("1"));

        RemotingCommand repeated = broker.ok(ordered("1"));
        assertEquals(List.of("a"), bodies(repeated));
        assertNull(PopResponseHeader.decode(repeated).attempts());
        broker.expect(ResponseCode.POLLING_TIMEOUT, ordered("2"));
        broker.ok(acknowledge(repeated));
        assertEquals(List.of("b"), bodies(broker.ok(ordered("2"))));
    }

    @Test
    void aResetReplaysOpenDeliveries() {
        broker.ok(send("T", "a", ""));
        broker.ok(pop("g", "T", HOUR_MS));
        // This send ensures that the preceding POP delivery is committed too.
        broker.ok(send("Other", "x", ""));
        var waiting = broker.start(waiting(pop("g", "T", HOUR_MS)));

        broker.ok(reset("g", "T", 0));
        assertEquals(List.of("a"), bodies(waiting.join()));
    }

    @Test
    void groupsWithAmbiguousNamesKeepTheirRetriesApart() {
        broker.ok(send("c", "for a_b", ""));
        broker.ok(createTopic("b_c", 1, 1));
        broker.ok(pop("a_b", "c", 1));
        assertEquals("for a_b", body(broker.receive(() -> pop("a_b", "c", HOUR_MS)).getFirst()));

        broker.expect(ResponseCode.POLLING_TIMEOUT, pop("a", "b_c", HOUR_MS));
    }

    @Test
    void doesNotPopTheRetriesOfAPushGroup() {
        broker.ok(createTopic("T", 1, 1));
        broker.ok(send("%RETRY%g_T", "for group g_T", ""));
        broker.expect(ResponseCode.POLLING_TIMEOUT, pop("g", "T", HOUR_MS));
    }

    @Test
    void readsTheRetryTopicOfTheFirstRelease() {
        broker.ok(send("T", "a", ""));
        assertEquals(List.of("a"), bodies(broker.ok(pop("g", "T", HOUR_MS))));
        broker.ok(send("%RETRY%g_T", "b", "1ST_POP_TIME\u00011\u0002"));
        StoredMessage retry = messages(broker.ok(pop("g", "T", HOUR_MS))).getFirst();
        broker.ok(acknowledge("%RETRY%g_T", retry.property("POP_CK")));
    }

    @Test
    void aClientWithoutRetryTopicV2CanAcknowledgeARetry() {
        broker.ok(send("T", "a", ""));
        broker.ok(pop("g", "T", 1));
        StoredMessage retry = broker.receive(() -> pop("g", "T", HOUR_MS)).getFirst();
        broker.ok(acknowledge("T", retry.property("POP_CK")));
    }

    @Test
    void acceptsTheLongerReceiptsOfTheProxy() {
        broker.ok(send("T", "a", ""));
        RemotingCommand request = acknowledge(broker.ok(pop("g", "T", HOUR_MS)));
        broker.ok(with(request, "extraInfo", request.requiredText("extraInfo") + " 4711"));
    }

    @Test
    void deletingATopicDeletesItsRetries() {
        broker.ok(send("T", "old", ""));
        broker.ok(pop("g", "T", 1));
        broker.message("%RETRY%g+T", 0);
        broker.ok(RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_BROKER).add("topic", "T"));
        broker.ok(send("T", "new", ""));
        assertEquals(List.of("new"), bodies(broker.ok(pop("g", "T", HOUR_MS))));
    }

    @Test
    void oneRequestSkipsThousandsOfFilteredMessages() {
        sendNonMatching();
        broker.ok(send("T", "wanted", property("k", 1)));
        assertEquals(List.of("wanted"), bodies(broker.ok(filtered())));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void findsAMatchBehind300000Messages() {
        for (int i = 0; i < 30; i++) {
            sendNonMatching();
        }
        broker.ok(send("T", "wanted", property("k", 1)));
        reportDuration(
                "The filtered POP",
                Duration.ofSeconds(20),
                () -> assertEquals(List.of("wanted"), bodies(broker.ok(waiting(filtered())))));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void redeliversLargeMessagesThatExpireTogether() {
        String large = "x".repeat(3 << 20);
        for (int i = 0; i < 200; i++) {
            broker.ok(send("T", large, ""));
        }
        List<RemotingCommand> expiries = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            RemotingCommand expiry =
                    RemotingCommand.request(RequestCode.CHANGE_MESSAGE_INVISIBLETIME)
                            .add("invisibleTime", 1);
            acknowledge(broker.ok(with(pop("g", "T", HOUR_MS), "maxMsgNums", 1)))
                    .forEachField(expiry::add);
            expiries.add(expiry);
        }

        expiries.stream().map(broker::start).toList().forEach(CompletableFuture::join);
        reportDuration(
                "The redelivery", Duration.ofSeconds(60), () -> broker.message("%RETRY%g+T", 199));
    }

    @Test
    void aNotificationReportsMessagesWithoutTakingThem() {
        broker.ok(createTopic("T", 1, 1));
        var first = broker.start(waiting(notification()));
        var second = broker.start(waiting(notification()));
        assertFalse(broker.ok(notification()).requiredBoolean("hasMsg"));

        broker.ok(send("T", "a", ""));
        assertTrue(first.join().requiredBoolean("hasMsg"));
        assertTrue(second.join().requiredBoolean("hasMsg"));
        assertEquals(List.of("a"), bodies(broker.ok(pop("g", "T", HOUR_MS))));
        assertFalse(broker.ok(notification()).requiredBoolean("hasMsg"));
    }

    /**
     * Runs the work and prints its duration for docs/reference/benchmarks.md. The time limit only
     * catches gross regressions.
     */
    private static void reportDuration(String subject, Duration limit, Executable work) {
        long startNs = System.nanoTime();
        assertTimeout(limit, work);
        System.out.printf("%s took %d ms%n", subject, (System.nanoTime() - startNs) / 1_000_000);
    }

    private void sendNonMatching() {
        ByteBuffer batch = ByteBuffer.allocate(1 << 20);
        for (int i = 0; i < 10_000; i++) {
            BatchBody.append(
                    batch,
                    0,
                    ByteBuffer.allocate(1),
                    StandardCharsets.UTF_8.encode(property("k", 0)));
        }
        broker.ok(
                send("T", "", "")
                        .add("batch", true)
                        .withBody(Unpooled.wrappedBuffer(batch.flip())));
    }

    private static RemotingCommand filtered() {
        return pop("g", "T", HOUR_MS).add("expType", "SQL92").add("exp", "k = 1");
    }

    private static RemotingCommand notification() {
        return onQueue(RequestCode.NOTIFICATION, "g", "T", -1).add("pollTime", 0);
    }

    private static RemotingCommand waiting(RemotingCommand request) {
        return with(request, "pollTime", 60_000);
    }

    private static RemotingCommand ordered(String attemptId) {
        return with(pop("g", "T", HOUR_MS), "maxMsgNums", 1)
                .add("order", true)
                .add("attemptId", attemptId);
    }

    private static RemotingCommand acknowledge(RemotingCommand popped) {
        PopResponseHeader header = PopResponseHeader.decode(popped);
        long offset = header.startOffset(PopCheck.NORMAL, 0);
        PopCheck check =
                new PopCheck(
                        header.popTimeMs(),
                        HOUR_MS,
                        header.reviveQueue(),
                        PopCheck.NORMAL,
                        "broker-a",
                        0);
        return acknowledge("T", check.at(offset, offset).encode());
    }

    private static RemotingCommand acknowledge(String topic, String receipt) {
        return onQueue(RequestCode.ACK_MESSAGE, "g", topic, 0)
                .add("extraInfo", receipt)
                .add("offset", PopCheck.decode(receipt).offset());
    }
}
