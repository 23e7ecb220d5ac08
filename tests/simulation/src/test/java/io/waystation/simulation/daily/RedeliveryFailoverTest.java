package io.waystation.simulation.daily;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.PopConsumer;
import io.waystation.client.PopOptions;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.grpc.GrpcProtocol;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Queue;
import io.waystation.internal.call.DeadLetterCalls.Range;
import io.waystation.internal.call.DeadLetterCalls.Redeliver;
import io.waystation.management.Role;
import io.waystation.management.messaging.browse.DeadLetterSelection;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.service.Management;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.system.client.AdminCalls;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Redelivers dead letters across the loss or restart of their master, on whole nodes. */
@Tag("full")
@Tag("cluster")
final class RedeliveryFailoverTest {
    private static final int COUNT = 300;

    @Test
    void afterARestartTheStoredProgressDecidesTheRoute(@TempDir Path directory) throws Exception {
        try (Gateways node = new Gateways(directory, 1, "grpc", GrpcProtocol::new, Map.of())) {
            node.createTopic("orders", 1);
            List<String> groups = List.of("popping", "pushed", "forgotten");
            for (String group : groups) {
                node.createGroup(group, 0, false);
            }
            try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
                client.producer(ProducerOptions.group("shop")).send(Message.of("orders", "a"));
                client.popConsumer(
                                PopOptions.group("popping")
                                        .subscribe("orders")
                                        .startFrom(StartFrom.earliest())
                                        .invisibleMs(1))
                        .pop(1, 60_000);
                for (String group : groups.subList(1, 3)) {
                    client.consumer(
                            ConsumerOptions.group(group)
                                    .subscribe("orders")
                                    .startFrom(StartFrom.earliest())
                                    .maxAttempts(1),
                            _ -> {
                                throw new IllegalStateException("the database is down");
                            });
                }
                node.await(
                        "the dead letters",
                        () -> node.node(0).api().get("/dead-letters").size() == groups.size());
                node.await(
                        "the offset in the retry topic",
                        () -> client.admin().progress("pushed").size() == 2);
            }
            node.node(0).api().delete("/groups/forgotten", Map.of("acceptLoss", "true"));
            node.createGroup("forgotten", 0, false);
            node.node(0).stop();
            node.start(0);
            assertEquals(0, node.master());

            NodeApi api = node.node(0).api();
            assertEquals(
                    List.of("POP", "PUSH", "UNKNOWN"),
                    groups.stream()
                            .map(group ->
                                    api.post(
                                                    "/groups/" + group + "/dead-letters/redeliver",
                                                    Map.of("all", true, "preview", true))
                                            .findValue("route")
                                            .asText())
                            .toList());
            assertThrows(
                    NodeApi.Refused.class,
                    () ->
                            api.post(
                                    "/groups/forgotten/dead-letters/redeliver",
                                    Map.of("all", true)));
            assertEquals(1, api.get("/groups/forgotten/dead-letters").path("pending").asInt());
        }
    }

    @Test
    void aRepeatContinuesOnTheNewMasterAndSkipsNothing(@TempDir Path directory) throws Exception {
        try (Gateways nodes = new Gateways(directory, 3, "grpc", GrpcProtocol::new, Map.of());
                Waystation client = Waystation.connect(ClientOptions.of(nodes.nameServer()))) {
            nodes.awaitInSync();
            nodes.createTopic("orders", 1);
            nodes.createGroup("billing", 0, false);
            int master = nodes.master();
            DeadLetters deadLetters =
                    nodes.node((master + 1) % 3)
                            .service(Management.class)
                            .orElseThrow()
                            .delegate("ann", Role.OPERATOR, "127.0.0.1")
                            .feature(DeadLetters.class);
            Producer producer = client.producer(ProducerOptions.group("shop"));
            List<String> bodies = IntStream.range(0, COUNT).mapToObj(Integer::toString).toList();
            bodies.stream()
                    .map(body -> producer.sendAsync(Message.of("orders", body)))
                    .toList()
                    .forEach(CompletableFuture::join);
            try (PopConsumer failing =
                    client.popConsumer(
                            PopOptions.group("billing")
                                    .subscribe("orders")
                                    .startFrom(StartFrom.earliest())
                                    .invisibleMs(1))) {
                nodes.await(
                        "the dead letters",
                        () -> {
                            failing.pop(256, 0);
                            return deadLetters
                                    .counts()
                                    .equals(
                                            List.of(
                                                    new DeadLetters.GroupCount(
                                                            "billing", COUNT, COUNT, true)));
                        });
            }

            assertEquals(
                    256,
                    deadLetters
                            .redeliver("billing", DeadLetterSelection.ALL, (_, _) -> false)
                            .redelivered());
            // The master alone copies and marks, so it does not matter whether its response
            // arrives.
            AdminCalls.call(
                    client.admin(),
                    client.admin().topicsOf("g1").master(),
                    DeadLetterCalls.REDELIVER,
                    new Redeliver(new Range(new Queue("billing", 0), 280, 281), true));
            nodes.kill(master);
            assertNotEquals(master, nodes.master());
            assertEquals(
                    COUNT - 257,
                    deadLetters
                            .redeliver("billing", DeadLetterSelection.ALL, (_, _) -> true)
                            .redelivered());

            List<String> received = new ArrayList<>();
            PopConsumer consumer =
                    client.popConsumer(PopOptions.group("billing").subscribe("orders"));
            nodes.await(
                    "the redelivery",
                    () -> {
                        consumer.pop(256, 5_000)
                                .forEach(popped -> received.add(popped.message().text()));
                        return received.size() >= COUNT;
                    });
            assertEquals(bodies.stream().sorted().toList(), received.stream().sorted().toList());
        }
    }
}
