package io.waystation.simulation.gateway;

import static io.waystation.simulation.gateway.EchoClient.TIMEOUT_MS;
import static io.waystation.simulation.gateway.EchoClient.ids;
import static io.waystation.simulation.gateway.EchoClient.message;
import static io.waystation.simulation.gateway.EchoClient.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.access.ClientPort.State;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.SendResult;
import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.spi.protocol.topic.TransactionCheck;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Calls, receipts and transactions through the loss of a node of three. */
@Tag("full")
@Tag("clients")
final class GatewayFailoverTest {
    @TempDir private Path directory;

    private Gateways start() throws Exception {
        return new Gateways(
                directory,
                3,
                EchoProtocol.NAME,
                EchoProtocol::new,
                Map.of(
                        "broker.transaction.timeoutMs",
                        "1s",
                        "broker.transaction.checkIntervalMs",
                        "1s",
                        "broker.transaction.checksMax",
                        "1000"));
    }

    @Test
    void callsReceiptsAndTransactionsOutliveTheMasterThatIssuedThem() throws Exception {
        try (Gateways nodes = start()) {
            int master = nodes.master();
            TopicDelivery delivery;
            String transaction;
            try (EchoClient lost = new EchoClient(nodes.port(master))) {
                lost.send(message("T", "m1"));
                delivery = lost.receive("G", "T", ReceiveRequest.RENEWED);
                // These commits also commit the delivery.
                transaction = lost.prepare(message("X", "ended")).transactionId();
                lost.prepare(message("Y", "checked"));
            }
            try (EchoClient producer = new EchoClient(nodes.port((master + 1) % 3));
                    EchoClient consumer = new EchoClient(nodes.port((master + 2) % 3))) {
                producer.send(message("W", "before"));
                consumer.acknowledge("G", consumer.receive("G", "W", 60_000));
                CompletableFuture<List<TopicDelivery>> waiting =
                        consumer.start(session ->
                                session.consumer("G")
                                        .receive(request("W", "*", 60_000, 60_000, "")));

                nodes.node(master).isolate();
                CompletableFuture<SendResult> held =
                        producer.start(session ->
                                session.producer().send(message("W", "during"), TIMEOUT_MS));
                BlockingQueue<TransactionCheck> checks = new LinkedBlockingQueue<>();
                producer.run(session -> session.producer().answerChecks(Set.of("Y"), checks::add));
                held.join();
                assertEquals(List.of("during"), ids(waiting.join()));
                nodes.kill(master);

                consumer.acknowledge("G", delivery);
                consumer.commit("X", "ended", transaction);
                assertEquals(List.of("ended"), consumer.visible("G", "X"));
                TransactionCheck check = Objects.requireNonNull(checks.poll(60, TimeUnit.SECONDS));
                assertEquals(message("Y", "checked"), check.message());
                assertEquals(List.of(), consumer.visible("G", "Y"));
                producer.commit("Y", "checked", check.transactionId());
                assertEquals(List.of("checked"), consumer.visible("G", "Y"));
            }
        }
    }

    @Test
    void messageGroupsStayInOrderInTheirQueuesWhicheverNodeSends() throws Exception {
        try (Gateways nodes =
                new Gateways(
                        directory,
                        3,
                        EchoProtocol.NAME,
                        EchoProtocol::new,
                        Map.of("broker.groups", "g1,g2", "broker.strategy", "raft"))) {
            int master = nodes.master();
            try (EchoClient first = new EchoClient(nodes.port((master + 1) % 3));
                    EchoClient second = new EchoClient(nodes.port((master + 2) % 3))) {
                nodes.await(
                        "both groups",
                        () -> first.call(session -> session.route("T", TIMEOUT_MS)).size() == 2);
                List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h");
                keys.forEach(key -> first.send(message("T", key + 1, "", key, 0)));
                nodes.node(master).isolate();
                keys.forEach(key -> second.send(message("T", key + 2, "", key, 0)));
                nodes.kill(master);
                keys.forEach(key -> first.send(message("T", key + 3, "", key, 0)));

                Map<String, List<String>> byKey = new TreeMap<>();
                for (String group : List.of("g1", "g2")) {
                    ReceiveRequest all =
                            new ReceiveRequest(
                                    "T",
                                    group,
                                    ReceiveRequest.ANY_QUEUE,
                                    ReceiveRequest.FilterType.TAG,
                                    "*",
                                    256,
                                    60_000,
                                    TIMEOUT_MS,
                                    "");
                    List<TopicDelivery> deliveries = second.receive("G", all);
                    assertFalse(deliveries.isEmpty(), group);
                    deliveries.forEach(each ->
                            byKey.computeIfAbsent(
                                            each.message().messageGroup()
                                                    + " "
                                                    + group
                                                    + " "
                                                    + each.queueId(),
                                            _ -> new ArrayList<>())
                                    .add(each.message().id()));
                }
                assertEquals(
                        keys.stream().map(key -> List.of(key + 1, key + 2, key + 3)).toList(),
                        List.copyOf(byKey.values()));
            }
        }
    }

    @Test
    void nodeThatReachesNeitherAMasterNorAMajorityClosesItsPort() throws Exception {
        try (Gateways nodes = start()) {
            int master = nodes.master();
            int alone = (master + 1) % 3;
            nodes.kill((master + 2) % 3);
            nodes.kill(master);
            nodes.awaitState(alone, State.ISOLATED);
            nodes.start(master);
            nodes.awaitState(alone, State.LISTENING);
            nodes.start((master + 2) % 3);
            try (EchoClient client = new EchoClient(nodes.port(alone))) {
                assertEquals(0, client.send(message("T", "m1")).offset());
            }
        }
    }

    @Test
    void partitionedNodeClosesItsPortAlthoughItsRoutesNameAMaster() throws Exception {
        try (Gateways nodes = start()) {
            int alone = (nodes.master() + 1) % 3;
            nodes.partition(alone);
            nodes.awaitState(alone, State.ISOLATED);
            nodes.heal();
            nodes.awaitState(alone, State.LISTENING);
        }
    }

    @Test
    void oneConsoleSettingClosesAndOpensThePortsOfAllNodes() throws Exception {
        try (Gateways nodes = start()) {
            for (String value : List.of("none", EchoProtocol.NAME)) {
                nodes.administrator().post("/settings", Map.of("PROTOCOLS", value));
                for (int node = 0; node < 3; node++) {
                    nodes.awaitState(node, value.equals("none") ? State.DISABLED : State.LISTENING);
                }
            }
            try (EchoClient client = new EchoClient(nodes.port(2))) {
                assertEquals(0, client.send(message("T", "m1")).offset());
                nodes.kill(1);
                JsonNode ports = nodes.administrator().get("/protocol-ports");

                assertEquals(
                        List.of("LISTENING", "UNKNOWN", "LISTENING"),
                        ports.findValuesAsText("state"));
                assertEquals(
                        List.of("127.0.0.1:" + nodes.port(0), "", "127.0.0.1:" + nodes.port(2)),
                        ports.findValuesAsText("address"));
                assertEquals(List.of("0", "-1", "1"), ports.findValuesAsText("connections"));
            }
        }
    }

    @Test
    void orderedResponseThatWasLostBeforeAnElectionDoesNotBlockItsQueue() throws Exception {
        try (Gateways nodes = start()) {
            int master = nodes.master();
            nodes.createGroup("G", 5, true);
            try (EchoClient client = new EchoClient(nodes.port((master + 1) % 3))) {
                ReceiveRequest request = request("T", "*", ReceiveRequest.RENEWED, 60_000, "a1");
                client.send(message("T", "m1"));
                assertEquals(List.of("m1"), ids(client.receive("G", request)));
                client.send(message("U", "commits-the-delivery"));
                nodes.kill(master);
                assertEquals(List.of("m1"), ids(client.receive("G", request)));
            }
        }
    }

    @Test
    void renewedMessageStaysInvisibleThroughAnElectionAndKeepsItsReceipt() throws Exception {
        try (Gateways nodes = start()) {
            int master = nodes.master();
            try (EchoClient holder = new EchoClient(nodes.port((master + 1) % 3));
                    EchoClient other = new EchoClient(nodes.port((master + 2) % 3))) {
                holder.send(message("T", "m1"));
                TopicDelivery delivery = holder.receive("G", "T", ReceiveRequest.RENEWED);
                holder.send(message("U", "commits-the-delivery"));
                nodes.kill(master);
                assertEquals(
                        List.of(),
                        other.receive(
                                "G",
                                request("T", "*", 60_000, delivery.invisibleMs() + 3_000, "")));
                other.acknowledge("G", delivery);
            }
        }
    }
}
