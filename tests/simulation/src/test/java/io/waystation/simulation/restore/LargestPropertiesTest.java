package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Restores messages whose properties leave no room, or cannot be encoded again. */
@Tag("full")
@Tag("simulation")
final class LargestPropertiesTest {
    /** With its name and separators, it fills all that a producer may send to "orders". */
    private static final String LARGEST =
            "x".repeat(Short.MAX_VALUE - "CLUSTER DefaultCluster  ".length() - "p  ".length());

    private static final String COPY = "copy-" + "c".repeat(122);

    @TempDir private Path directory;
    private EmbeddedCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void restoresThemUnderTheLongestName() throws Exception {
        try (RawClient client = new RawClient(cluster.master(), 20_000)) {
            assertEquals(
                    ResponseCode.MESSAGE_ILLEGAL,
                    client.send("orders", "refused", property(LARGEST + "x")).code());
        }
        List<String> values = List.of(LARGEST, "a\1b", "small");
        send(values);
        Restores.backUpCluster(cluster, directory.resolve("backups"));

        awaitDone(startCopy());

        List<ReceivedMessage> copies = copies();
        assertEquals(values, copies.stream().map(each -> each.property("p")).toList());
        assertNotNull(copies.getLast().property("WAYSTATION_RESTORED"));
    }

    @Test
    void resumesAmongCopiesThatHaveNoRoomForTheirOrigin() throws Exception {
        send(IntStream.range(0, 60).mapToObj(i -> i == 1 ? "small" : LARGEST).toList());
        Restores.backUpCluster(cluster, directory.resolve("backups"));
        EmbeddedNode node = cluster.nodes.getFirst();
        node.slowDisk(Duration.ofMillis(100));

        String operation = startCopy();
        cluster.await(
                "the first copies",
                () -> cluster.admin().get("/topics/" + COPY).has("name") && bodies().size() > 3);
        // One fsync outlasts the send's timeout, so its outcome is unknown.
        node.slowDisk(Duration.ofSeconds(8));
        cluster.await(
                "a failed send",
                () -> !cluster.admin().get(operation).path("step").asText().startsWith("Copying"));
        node.slowDisk(Duration.ZERO);

        awaitDone(operation);
        assertEquals(IntStream.range(0, 60).mapToObj(i -> "m" + i).toList(), bodies());
    }

    private void send(List<String> values) throws Exception {
        try (RawClient client = new RawClient(cluster.master(), 20_000)) {
            for (int i = 0; i < values.size(); i++) {
                assertEquals(
                        ResponseCode.SUCCESS,
                        client.send("orders", "m" + i, property(values.get(i))).code());
            }
        }
    }

    private static String property(String value) {
        return "p\1" + value + "\2";
    }

    /** Returns the path of the operation. */
    private String startCopy() {
        return "/operations/"
                + cluster.admin()
                        .post("/restore/topic", Map.of("topic", "orders", "name", COPY))
                        .path("id")
                        .asText();
    }

    private void awaitDone(String operation) throws Exception {
        cluster.await(
                "the end",
                () -> !cluster.admin().get(operation).path("state").asText().equals("RUNNING"));
        JsonNode ended = cluster.admin().get(operation);
        assertEquals("DONE", ended.path("state").asText(), ended::toString);
    }

    private List<String> bodies() throws Exception {
        try (RawClient client = new RawClient(cluster.master(), 20_000)) {
            return List.copyOf(client.read(COPY, 0).values());
        }
    }

    private List<ReceivedMessage> copies() {
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            Puller puller = client.puller("reader");
            List<ReceivedMessage> copies = new ArrayList<>();
            for (MessageQueue queue : client.admin().topicStats(COPY).keySet()) {
                copies.addAll(puller.pull(queue, 0, "*", 32, 0).messages());
            }
            return copies;
        }
    }
}
