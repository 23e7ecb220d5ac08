package io.waystation.simulation.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs the commands for quotas and for draining a topic against a whole node. */
@Tag("full")
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
final class QuotaCommandsTest {
    private EmbeddedCluster cluster;
    private EmbeddedNode node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
        node = cluster.nodes.getFirst();
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private String run(String command) throws IOException {
        return node.execute(command.split(" ", -1));
    }

    private void assertRefused(String command, String reason) {
        String printed = assertThrows(NodeApi.Refused.class, () -> run(command)).getMessage();
        assertTrue(String.valueOf(printed).contains(reason), printed);
    }

    private List<String> listed() throws IOException {
        return run("rate-limit list")
                .lines()
                .skip(1)
                .map(row -> row.strip().replaceAll("\\s+", " "))
                .toList();
    }

    @Test
    void setsListsAndDeletesQuotas() throws Exception {
        try (ApiPort _ = new ApiPort(node)) {
            String printed = run("rate-limit set ORDERS.IN --sender shop --rate 500");
            assertTrue(printed.contains("Each broker group allows this rate separately"), printed);
            run("rate-limit set * --sender * --rate 9");
            run("rate-limit set a|b%c --group billing --backlog 10000 --delay-seconds 60");
            assertRefused("rate-limit set orders --sender shop", "needs a rate or a threshold");
            assertRefused(
                    "rate-limit set orders --sender shop --backlog 1",
                    "Only a consumer group's rate limit");
            assertRefused(
                    "rate-limit set orders --sender shop --group g --rate 1", "mutually exclusive");
            assertRefused("rate-limit set orders --rate 1", "Missing required argument");
            assertEquals(
                    List.of(
                            "CONSUME billing a|b%c 0 10000 60 IDLE 0 0",
                            "SEND * * 9 0 0 IDLE 0 0", "SEND shop ORDERS.IN 500 0 0 IDLE 0 0"),
                    listed());

            run("rate-limit delete * --sender *");
            run("rate-limit delete a|b%c --group billing");
            assertRefused("rate-limit delete ORDERS.IN --group shop", "no quota");
            assertEquals(List.of("SEND shop ORDERS.IN 500 0 0 IDLE 0 0"), listed());
        }
    }

    @Test
    void commandsNameADrainedTopic() throws Exception {
        String at = " --nameserver " + cluster.nameServer();
        String warning = "warning: topic orders is drained";
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            assertFalse(run("topic create orders" + at).contains("drained"));
            cluster.await("the route", () -> client.admin().topics().contains("orders"));
            assertEquals("TOPIC\norders\n", run("topic list" + at));
            assertFalse(run("topic show orders" + at).contains("drained"));

            assertTrue(run("topic create orders --write-queues 0" + at).contains(warning));
            cluster.await("the drained route", () -> client.admin().isDrained("orders"));
        }
        for (String command : List.of("topic list", "topic show orders")) {
            assertTrue(run(command + at).contains(warning), command);
            assertFalse(run(command + at + " --json").contains("drained"), command);
        }
        assertRefused("send orders late --timeout 1" + at, "topic orders is drained");
    }

    @Test
    void drainingKeepsTheOtherSettingsOfATopic() throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            client.admin().putTopic(new TopicConfig("orders", 16, 12, 6, true));
            cluster.await("the route", () -> client.admin().topics().contains("orders"));
            run("topic create orders --write-queues 0 --nameserver " + cluster.nameServer());

            TopicConfig drained =
                    Objects.requireNonNull(client.admin().topicSettings().get("orders"));
            assertEquals(
                    List.of(16, 0, true),
                    List.of(drained.readQueueNums(), drained.writeQueueNums(), drained.order()));
        }
    }
}
