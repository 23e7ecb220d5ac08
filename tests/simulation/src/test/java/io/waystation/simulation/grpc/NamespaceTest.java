package io.waystation.simulation.grpc;

import static io.waystation.simulation.grpc.JavaClients.body;
import static io.waystation.simulation.grpc.JavaClients.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.access.ClientPort;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;

import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs RocketMQ's Java client in the namespaces "dev" and "prod". */
@Tag("full")
@Tag("grpc")
final class NamespaceTest {
    private static final String FINALIZE = "/cluster/finalize-upgrade";
    private static final Duration INVISIBLE = Duration.ofMinutes(5);

    private Gateways node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = GrpcNode.start(directory, false);
        for (String topic : List.of("orders", "dev%orders", "prod%orders")) {
            node.createTopic(topic, 1);
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private JavaClients clients(String namespace) {
        return new JavaClients("127.0.0.1:" + node.port(0), namespace);
    }

    @Test
    void eachNamespaceHasItsOwnTopicsGroupsAndTransactions() throws Exception {
        try (JavaClients dev = clients("dev");
                JavaClients prod = clients("prod")) {
            prod.producer("orders").send(message("orders", "of prod").build());
            Producer producer = dev.producer("orders");
            var committed = producer.beginTransaction();
            producer.send(message("orders", "of dev").build(), committed);
            committed.commit();
            producer.send(message("orders", "checked").build(), producer.beginTransaction());
            var delayed =
                    message("orders", "recalled")
                            .setDeliveryTimestamp(System.currentTimeMillis() + 3_600_000);
            producer.recallMessage("orders", producer.send(delayed.build()).getRecallHandle());

            assertEquals(List.of("of prod"), consume(prod, "orders", 1));
            assertEquals(List.of("of dev", "checked"), consume(dev, "orders", 2));
            assertEquals(List.of("orders"), List.copyOf(dev.checkedTopics));
        }
        assertEquals(List.of(0, 2, 1), stored());
        assertTrue(
                node.administrator()
                        .get("/groups")
                        .findValuesAsText("name")
                        .containsAll(List.of("dev%billing", "prod%billing")));
    }

    @Test
    void theDeadLettersOfAGroupAreInItsNamespace() throws Exception {
        node.createGroup("dev%failing", 0, true);
        try (JavaClients dev = clients("dev")) {
            dev.producer("orders").send(message("orders", "a").setMessageGroup("m").build());
            dev.push("failing", "orders", FilterExpression.SUB_ALL, _ -> ConsumeResult.FAILURE);
            node.await(
                    "the dead letter", () -> !node.routes().queues("%DLQ%dev%failing").isEmpty());
            assertEquals(List.of("a"), consume(dev, "%DLQ%failing", 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"shared, 2, 0", "separate, 1, 1"})
    void anUpgradedNodeSharesTopicsUntilTheOperatorHasChosen(String choice, int shared, int own)
            throws Exception {
        node.node(0).stop();
        Path file = node.node(0).data().resolve("cluster.properties");
        Files.writeString(
                file, Files.readString(file).replaceAll("featureLevel=\\d+", "featureLevel=6"));
        node.start(0);
        node.awaitState(0, ClientPort.State.LISTENING);
        NodeApi api = node.node(0).api();
        try (JavaClients dev = clients("dev")) {
            Producer producer = dev.producer("orders");
            producer.send(message("orders", "before").build());
            String refusal =
                    assertThrows(NodeApi.Refused.class, () -> api.post(FINALIZE, Map.of()))
                            .getMessage();
            assertTrue(refusal.contains("--choose GRPC_NAMESPACES=separate|shared"), refusal);
            api.post(FINALIZE, Map.of("choices", Map.of("GRPC_NAMESPACES", choice)));
            producer.send(message("orders", "after").build());
        }
        assertEquals(List.of(shared, own, 0), stored());
        assertEquals(
                choice, node.administrator().get("/settings").path("GRPC_NAMESPACES").asText());
    }

    private List<String> consume(JavaClients clients, String topic, int count) throws Exception {
        SimpleConsumer consumer = clients.simple("billing", topic, FilterExpression.SUB_ALL);
        List<String> bodies = new ArrayList<>();
        node.await(
                "the messages",
                () -> {
                    for (MessageView message : consumer.receive(16, INVISIBLE)) {
                        assertEquals(topic, message.getTopic());
                        consumer.changeInvisibleDuration(message, INVISIBLE);
                        consumer.ack(message);
                        bodies.add(body(message));
                    }
                    return bodies.size() >= count;
                });
        return bodies;
    }

    /** Counts the messages under the names that remoting clients use. */
    private List<Integer> stored() throws Exception {
        NodeApi api = node.administrator();
        return List.of("orders", "dev%orders", "prod%orders").stream()
                .map(topic -> api.post("/messages/" + topic + "/search", Map.of()))
                .map(found -> found.findValues("preview").size())
                .toList();
    }
}
