package io.waystation.simulation.gateway;

import static io.waystation.simulation.gateway.EchoClient.TIMEOUT_MS;
import static io.waystation.simulation.gateway.EchoClient.failure;
import static io.waystation.simulation.gateway.EchoClient.ids;
import static io.waystation.simulation.gateway.EchoClient.message;
import static io.waystation.simulation.gateway.EchoClient.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.GroupPolicy;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.spi.protocol.topic.TopicMessage;
import io.waystation.spi.protocol.topic.TopicQueues;
import io.waystation.wire.net.MemoryBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations of a session, on one node. */
@Tag("full")
@Tag("clients")
final class SessionTest {
    @TempDir private Path directory;
    private Gateways nodes;
    private EchoClient client;

    @BeforeEach
    void start() throws Exception {
        nodes =
                new Gateways(
                        directory,
                        1,
                        EchoProtocol.NAME,
                        EchoProtocol::new,
                        Map.of(
                                "broker.transaction.timeoutMs",
                                "1s",
                                "broker.transaction.checkIntervalMs",
                                "1s",
                                "broker.transaction.checksMax",
                                "1000",
                                "broker.delay.levels",
                                "1s 2m 3h 4d"));
        client = new EchoClient(nodes.port(0));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        nodes.close();
    }

    @Test
    void aGroupThatAnOperatorCreatedStartsAtItsCreation() throws Exception {
        nodes.createTopic("T", 1);
        client.send(message("T", "purged"));
        Object positions = nodes.administrator().get("/topics/T/purge").path("positions");
        client.send(message("T", "before"));
        long beforeMs = System.currentTimeMillis();
        nodes.await("the next millisecond", () -> System.currentTimeMillis() > beforeMs);
        // A queue that a purge has emptied would count as new, and be read from its start.
        nodes.administrator().post("/topics/T/purge", Map.of("positions", positions));
        nodes.createGroup("created", 16, false);
        client.send(message("T", "after"));

        assertEquals(List.of("after"), client.visible("created", "T"));
        assertEquals(List.of(), client.visible("automatic", "T"));
    }

    @Test
    void waitingConsumerGetsTheMessageThatCreatesItsTopic() {
        assertEquals(
                List.of(Gateways.GROUP),
                client.call(session -> session.route("T", TIMEOUT_MS)).stream()
                        .map(TopicQueues::brokerGroup)
                        .toList());
        assertEquals(List.of(), client.visible("G", "T"));
        CompletableFuture<List<TopicDelivery>> waiting =
                client.start(session ->
                        session.consumer("G").receive(request("T", "*", 60_000, TIMEOUT_MS, "")));
        TopicMessage sent = message("T", "m1", "tag", "key", 0);
        client.send(sent);

        TopicDelivery delivery = waiting.join().getFirst();
        assertEquals(sent, delivery.message());
        assertEquals(1, delivery.attempt());
        client.acknowledge("G", delivery);
        assertEquals(Reason.RECEIPT_INVALID, failure(() -> client.acknowledge("G", delivery)));
        try (Waystation remoting = Waystation.connect(ClientOptions.of(nodes.nameServer()))) {
            assertEquals(0.1, remoting.admin().groupCount("G").acknowledgedPerSecond());
        }
        assertEquals(
                new GroupPolicy(false, 17, List.of(1_000L, 120_000L, 10_800_000L, 43_200_000L)),
                client.call(session -> session.consumer("G").policy("T", TIMEOUT_MS)));
    }

    @Test
    void refusesASendToADrainedTopicAndNamesTheCause() throws Exception {
        nodes.createTopic("T", 2);
        nodes.await("the route", () -> !nodes.routes().queues("T").isEmpty());
        nodes.node(0).api().post("/topics/T", Map.of("writeQueues", 0));
        nodes.await(
                "the drained route",
                () ->
                        nodes.routes().queues("T").values().stream()
                                .anyMatch(route -> route.writeQueues() == 0));

        Runnable send = () -> client.send(message("T", "late"));
        assertEquals(Reason.FORBIDDEN, failure(send));
        String text = assertThrows(CompletionException.class, send::run).toString();
        assertTrue(text.contains("topic T is drained"), text);
    }

    @Test
    void returnedMessageIsRetriedAndThenBecomesADeadLetter() throws Exception {
        nodes.createGroup("G", 1, false);
        client.send(message("T", "m1"));
        for (int attempt = 1; attempt <= 2; attempt++) {
            TopicDelivery delivery = client.receive("G", "T", 60_000);
            assertEquals(attempt, delivery.attempt());
            assertEquals(message("T", "m1"), delivery.message());
            assertNotEquals(
                    delivery.receipt(),
                    client.call(session ->
                            session.consumer("G")
                                    .changeInvisibleTime("T", delivery.receipt(), 0, TIMEOUT_MS)));
        }
        assertEquals("T", client.receive("D", "%DLQ%G", 60_000).deadLetterTopic());
    }

    @Test
    void releasedMessageReturnsWithoutUsingAnAttempt() {
        client.send(message("T", "m1"));
        TopicDelivery first = client.receive("G", "T", ReceiveRequest.RENEWED);
        client.run(session -> session.consumer("G").release("T", first.receipt()));
        assertEquals(1, client.receive("G", "T", ReceiveRequest.RENEWED).attempt());

        client.run(ClientSession::close);
        List<TopicDelivery> third = client.receive("G", request("T", "*", 60_000, 20_000, ""));
        assertEquals(List.of("m1"), ids(third), "visible before its lease has ended");
        assertEquals(1, third.getFirst().attempt());
        client.acknowledge("G", third.getFirst());
    }

    @Test
    void repeatedAttemptReturnsTheMessagesOfALostResponse() {
        Function<String, List<TopicDelivery>> attempt =
                id -> client.receive("G", request("T", "*", ReceiveRequest.RENEWED, 5_000, id));
        client.send(message("T", "held"));
        TopicDelivery held = attempt.apply("a1").getFirst();
        client.send(message("T", "lost"));
        assertEquals(List.of("lost"), ids(attempt.apply("a2")));
        List<TopicDelivery> repeated = attempt.apply("a2");
        assertEquals(List.of("lost"), ids(repeated));
        assertEquals(1, repeated.getFirst().attempt());
        client.acknowledge("G", held);
    }

    @Test
    void subscriptionsAreChargedUntilTheSessionEnds() throws Exception {
        nodes.createTopic("T", 1);
        client.receive("G", request("T", "x".repeat(20_000), 60_000, 0, ""));
        assertTrue(MemoryBudget.ofProcess().usedBytes() > 80_000);
        client.run(ClientSession::close);
        nodes.await("the release", () -> MemoryBudget.ofProcess().usedBytes() < 20_000);
    }

    @Test
    void orderedGroupRepeatsAnAttemptAndContinuesAfterADeadLetter() throws Exception {
        nodes.createGroup("G", 5, true);
        client.send(message("T", "m1", "", "key", 0));
        assertEquals(
                List.of("m1"),
                ids(client.receive("G", request("T", "*", 60_000, TIMEOUT_MS, "a1"))));
        client.send(message("T", "m2", "", "key", 0));
        assertEquals(List.of(), client.visible("G", "T"));
        TopicDelivery repeat =
                client.receive("G", request("T", "*", 60_000, TIMEOUT_MS, "a1")).getFirst();
        assertEquals("m1", repeat.message().id());
        assertEquals(1, repeat.attempt());

        Runnable bury =
                () ->
                        client.call(session ->
                                session.consumer("G")
                                        .deadLetter("T", repeat.receipt(), TIMEOUT_MS));
        bury.run();
        assertEquals(Reason.RECEIPT_INVALID, failure(bury));
        assertEquals(List.of("m1"), client.visible("D", "%DLQ%G"));
        assertEquals("m2", client.receive("G", "T", 1).message().id());
        assertEquals(2, client.receive("G", "T", 60_000).attempt());
    }

    @Test
    void deadLetterThatCannotBeCopiedDoesNotBlockItsQueue() throws Exception {
        nodes.createGroup("G", 5, true);
        client.send(message("T", "m1"));
        String receipt = client.receive("G", "T", ReceiveRequest.RENEWED).receipt();
        // The log has no message at this position, as if retention had deleted it.
        String deleted = receipt.substring(0, receipt.lastIndexOf('.')) + ".1";
        failure(() ->
                client.call(session -> session.consumer("G").deadLetter("T", deleted, TIMEOUT_MS)));
        assertEquals(
                List.of("m1"), ids(client.receive("G", request("T", "*", 60_000, 10_000, ""))));
    }

    @Test
    void queuesOfMessageGroupsNeverChange() throws Exception {
        nodes.createTopic("T", 8);
        Map<String, Integer> queues = new TreeMap<>();
        Stream.of("a", "b", "c", "order-1", "订单")
                .forEach(key -> client.send(message("T", key, "", key, 0)));
        client.receive("G", request("T", "*", 60_000, 0, ""))
                .forEach(each -> queues.put(each.message().id(), each.queueId()));
        assertEquals("{a=4, b=2, c=1, order-1=3, 订单=7}", queues.toString());
    }

    @Test
    void tagWithTheSameHashIsNotDelivered() {
        client.send(message("T", "wanted", "Aa", "", 0));
        client.send(message("T", "other", "BB", "", 0));
        assertEquals(
                List.of("wanted"), ids(client.receive("G", request("T", "Aa", 60_000, 0, ""))));
    }

    @Test
    void scheduledMessageIsDeliveredUnlessRecalled() {
        String handle =
                client.send(
                                message(
                                        "T",
                                        "recalled",
                                        "",
                                        "",
                                        System.currentTimeMillis() + 3_600_000))
                        .recallHandle();
        assertEquals(
                "recalled",
                client.call(session -> session.producer().recall("T", handle, TIMEOUT_MS)));
        assertEquals(
                Reason.ALREADY_ENDED,
                failure(() ->
                        client.call(
                                session -> session.producer().recall("T", handle, TIMEOUT_MS))));
        TopicMessage due = message("T", "due", "", "", System.currentTimeMillis() + 300);
        client.send(due);
        TopicDelivery delivery = client.receive("G", "T", 60_000);
        assertEquals(due, delivery.message());
        assertTrue(delivery.storedAtMs() >= due.deliverAtMs());
    }

    @Test
    void badInputIsRefusedAndStoresNothing() throws Exception {
        nodes.createTopic("T", 1);
        Function<Map<String, String>, TopicMessage> with =
                properties ->
                        new TopicMessage(
                                "T",
                                "id",
                                ByteBuffer.allocate(1),
                                TopicMessage.Compression.NONE,
                                "",
                                List.of(),
                                "",
                                0,
                                0,
                                "",
                                properties);
        for (TopicMessage bad :
                List.of(
                        message("a b", "id"),
                        message("T", ""),
                        message("T", "id", "a\2TRAN_MSG\1true", "", 0),
                        with.apply(Map.of("PGROUP", "x")),
                        with.apply(Map.of("a", "x".repeat(40_000))))) {
            assertEquals(Reason.INVALID, failure(() -> client.send(bad)));
        }
        TopicMessage large =
                new TopicMessage(
                        "T",
                        "id",
                        ByteBuffer.allocate((4 << 20) + 1),
                        TopicMessage.Compression.NONE,
                        "",
                        List.of(),
                        "",
                        0,
                        0,
                        "",
                        Map.of());
        assertEquals(Reason.TOO_LARGE, failure(() -> client.send(large)));
        assertEquals(Reason.INVALID, failure(() -> client.commit("T", "id", "t1.g1.x")));
        assertEquals(
                Reason.RECEIPT_INVALID,
                failure(() ->
                        client.call(session ->
                                session.consumer("G").acknowledge("T", "r1.g1", TIMEOUT_MS))));
        assertEquals(
                Reason.FILTER_INVALID,
                failure(() ->
                        client.receive(
                                "G",
                                new ReceiveRequest(
                                        "T",
                                        Gateways.GROUP,
                                        -1,
                                        ReceiveRequest.FilterType.SQL92,
                                        "a >",
                                        1,
                                        1_000,
                                        0,
                                        ""))));
        assertEquals(List.of(), client.visible("G", "T"));
    }

    @Test
    void receiptsAndTransactionIdsOfAnotherUserGrantNothing() throws Exception {
        nodes.addUser("owner", "owner-secret", Map.of("T", "PUB|SUB"), Map.of("G", "SUB"));
        nodes.addUser("other", "other-secret", Map.of("U", "PUB|SUB"), Map.of("H", "SUB"));
        nodes.enforceAccessControl();
        assertEquals(Reason.UNAUTHENTICATED, failure(() -> client.send(message("T", "m"))));
        client.as("owner", "wrong-secret");
        assertEquals(Reason.UNAUTHENTICATED, failure(() -> client.send(message("T", "m"))));
        client.as("owner", "owner-secret").send(message("T", "m1"));
        TopicDelivery delivery = client.receive("G", "T", 60_000);
        String transaction = client.prepare(message("T", "half")).transactionId();

        try (EchoClient other = new EchoClient(nodes.port(0)).as("other", "other-secret")) {
            other.send(message("U", "own"));
            String ownReceipt = other.receive("H", "U", 60_000).receipt();
            assertEquals(Reason.FORBIDDEN, failure(() -> other.send(message("T", "m"))));
            assertEquals(Reason.FORBIDDEN, failure(() -> other.visible("H", "T")));
            assertEquals(Reason.FORBIDDEN, failure(() -> other.acknowledge("G", delivery)));
            assertEquals(Reason.RECEIPT_INVALID, failure(() -> other.acknowledge("H", delivery)));
            assertEquals(Reason.FORBIDDEN, failure(() -> other.commit("T", "half", transaction)));
            failure(() -> other.commit("U", "half", transaction));
            String mixed =
                    ownReceipt.substring(0, ownReceipt.lastIndexOf('.'))
                            + delivery.receipt().substring(delivery.receipt().lastIndexOf('.'));
            failure(() ->
                    other.call(
                            session -> session.consumer("H").deadLetter("U", mixed, TIMEOUT_MS)));
            assertEquals(List.of(), other.visible("H", "%DLQ%H"));

            assertEquals(List.of(), client.visible("G", "T"));
            client.acknowledge("G", delivery);
            client.commit("T", "half", transaction);
            assertEquals(List.of("half"), client.visible("G", "T"));

            nodes.administrator().delete("/client-users/other");
            assertEquals(-1, other.read());
        }
        client.send(message("T", "still-connected"));
    }

    @Test
    void masterListsTheConsumerWithItsOwnAddress() throws Exception {
        client.send(message("T", "m1"));
        client.receive("G", "T", 60_000);
        int port =
                ((InetSocketAddress) client.connection().transport(Channel.class).remoteAddress())
                        .getPort();
        try (Waystation remoting = Waystation.connect(ClientOptions.of(nodes.nameServer()))) {
            String members =
                    remoting.admin().members("G").stream()
                            .map(each -> each.clientId() + " " + each.clientAddress())
                            .collect(Collectors.joining());
            assertEquals("client-" + port + " 127.0.0.1:" + port, members);
        }
    }
}
