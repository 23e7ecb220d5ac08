package io.waystation.simulation.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.access.ClientAccess;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests what the command line reports to a consumer with limited permissions. */
@Tag("full")
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
final class ReceiveCommandTest {
    @TempDir Path directory;
    private EmbeddedCluster cluster;
    private EmbeddedNode node;
    private ApiPort port;

    @BeforeEach
    void start() throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
        node = cluster.nodes.getFirst();
        port = new ApiPort(node);
        port.signInAsAdministrator();
        node.execute("topic", "create", "orders", "--nameserver", cluster.nameServer());
    }

    @AfterEach
    void stop() throws IOException {
        port.close();
        cluster.close();
    }

    @Test
    void aGroupReceivesItsWholeBacklogWithoutWaitAndARefusalIsAnError() throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
                Producer producer = client.producer(ProducerOptions.group("senders"))) {
            for (int i = 0; i < 300; i++) {
                producer.send(Message.of("orders", "m" + i));
            }
        }
        String keys =
                node.execute(
                        "client-user", "create", "shop", "--topic=orders=SUB", "--group=shop=SUB");
        Files.writeString(directory.resolve("keys"), keys);
        cluster.admin().post("/access-control", Map.of("on", true));
        ClientAccess access = node.service(ClientAccess.class).orElseThrow();
        cluster.await("access control", () -> access.rules().isOn());

        String users = node.execute("client-user", "list");
        assertTrue(
                users.lines().anyMatch(row -> row.matches("shop .* orders=SUB +shop=SUB")), users);
        String refusal = assertThrows(NodeApi.Refused.class, () -> receive("other")).getMessage();
        assertTrue(refusal.contains("lacks SUB on consumer group other"), refusal);
        assertEquals(300, receive("shop").lines().count());
        assertEquals("", receive("shop"));
    }

    private String receive(String group) throws IOException {
        return node.execute(
                "receive",
                "orders",
                "--group=" + group,
                "--count=1000",
                "--json",
                "--keys=" + directory.resolve("keys"),
                "--nameserver=" + cluster.nameServer());
    }
}
