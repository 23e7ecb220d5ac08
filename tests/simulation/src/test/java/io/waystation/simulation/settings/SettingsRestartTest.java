package io.waystation.simulation.settings;

import static io.waystation.simulation.settings.NodeSettingsTest.setting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.home.Home;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Tests the rolling restart that applies settings. The tests take the launcher's part. */
@Tag("full")
@Tag("simulation")
final class SettingsRestartTest {
    private static final String PATH = "/node-settings";
    private static final String APPLY = PATH + "/apply";
    private static final Map<String, ?> CHANGE =
            Map.of("changes", Map.of("broker.retention.hours", "7d"));

    @TempDir Path directory;

    private EmbeddedCluster start(int count, Map<String, String> settings) throws Exception {
        EmbeddedCluster.Shape shape =
                count == 1 ? EmbeddedCluster.Shape.STANDALONE : EmbeddedCluster.Shape.LISTED;
        EmbeddedCluster cluster = new EmbeddedCluster(directory, shape, count, settings);
        cluster.await(
                "a healthy cluster", () -> api(cluster).get(APPLY).path("problems").isEmpty());
        return cluster;
    }

    private static NodeApi api(EmbeddedCluster cluster) {
        return cluster.nodes.getFirst().api();
    }

    private static void start(EmbeddedNode node) throws Exception {
        assertEquals(Optional.empty(), node.start(Duration.ZERO));
    }

    /** Waits until a node, and no other, asks for its restart, and stops it. */
    private static EmbeddedNode stopOnRequest(EmbeddedCluster cluster, int index) throws Exception {
        EmbeddedNode node = cluster.nodes.get(index);
        cluster.await(
                "a restart",
                () -> cluster.nodes.stream().anyMatch(EmbeddedNode::isRestartRequested));
        assertEquals(
                List.of(node),
                cluster.nodes.stream().filter(EmbeddedNode::isRestartRequested).toList());
        assertEquals(
                cluster.nodes.size(), api(cluster).get("/broker-groups/g1").path("inSync").size());
        node.stop();
        return node;
    }

    private static JsonNode awaitPhase(EmbeddedCluster cluster, String phase) throws Exception {
        cluster.await(
                phase, () -> api(cluster).get(APPLY).at("/progress/phase").asText().equals(phase));
        return api(cluster).get(APPLY);
    }

    @Test
    void continuesAfterTheCoordinatorIsKilled() throws Exception {
        try (EmbeddedCluster cluster = start(3, Map.of())) {
            EmbeddedNode coordinator = cluster.nodes.getFirst();
            api(cluster).post(PATH, Map.of("changes", Map.of("backup.keep", "3")));
            api(cluster).post(APPLY, Map.of());
            start(stopOnRequest(cluster, 1));
            coordinator.kill();
            start(coordinator);
            start(stopOnRequest(cluster, 2));

            assertTrue(awaitPhase(cluster, "IDLE").path("pending").isEmpty());
            assertFalse(cluster.nodes.stream().anyMatch(EmbeddedNode::isRestartRequested));
            assertEquals(
                    List.of("3", "3", "3"),
                    setting(api(cluster).get(PATH).path("settings"), "backup.keep")
                            .findValuesAsText("effective"));
        }
    }

    @Test
    void handsMastersOverAndRestartsTheCoordinatorLast() throws Exception {
        try (EmbeddedCluster cluster = start(3, Map.of())) {
            api(cluster).post(PATH, CHANGE);
            api(cluster).post(APPLY, Map.of());
            for (int node : List.of(1, 2, 0)) {
                start(stopOnRequest(cluster, node));
            }
            awaitPhase(cluster, "IDLE");
            assertEquals(
                    List.of("168", "168", "168"),
                    setting(api(cluster).get("/configuration/groups"), "retentionHours")
                            .findValuesAsText("effective"));
            List<String> causes =
                    api(cluster).get("/broker-groups/g1/history").findValuesAsText("cause");
            assertTrue(causes.contains("STOPPED") && !causes.contains("LOST"), causes::toString);
        }
    }

    @Test
    void theCommandRestartsOnlyTheChangedNode() throws Exception {
        try (EmbeddedCluster cluster = start(3, Map.of());
                ApiPort _ = new ApiPort(cluster.nodes.getFirst())) {
            String name = cluster.nodes.getLast().id().value();
            api(cluster).post(PATH, Map.of("nodes", name, "changes", Map.of("backup.keep", "3")));
            FutureTask<String> command =
                    new FutureTask<>(() -> cluster.nodes.getFirst().execute("settings", "apply"));
            Thread.startVirtualThread(command);
            start(stopOnRequest(cluster, 2));
            String output = command.get(2, TimeUnit.MINUTES);
            assertTrue(output.contains("Restarting node " + name + " (1 of 1)"), output);
            assertEquals("IDLE", api(cluster).get(APPLY).at("/progress/phase").asText());
        }
    }

    @Test
    void stopsAtANodeThatRevertsItsSettings() throws Exception {
        try (EmbeddedCluster cluster = start(3, Map.of())) {
            api(cluster).post(PATH, CHANGE);
            api(cluster).post(APPLY, Map.of());
            EmbeddedNode node = stopOnRequest(cluster, 1);

            JsonNode whileDown =
                    setting(api(cluster).get(PATH).path("settings"), "broker.retention.hours");
            assertEquals(
                    List.of("PENDING", "UNKNOWN", "PENDING"), whileDown.findValuesAsText("state"));
            Map<String, ?> other = Map.of("changes", Map.of("backup.keep", "3"));
            assertThrows(NodeApi.Refused.class, () -> api(cluster).post(PATH, other));
            assertEquals(1, api(cluster).get(PATH).at("/nodes/0/pending").size());

            assertTrue(
                    SettingsEditor.rollBack(
                            new Home(node.data().getParent()), Text.plain("no memory")));
            start(node);
            String message = awaitPhase(cluster, "FAILED").at("/progress/message").asText();
            assertTrue(message.endsWith("reverted them: no memory"), message);
            assertEquals("no memory", api(cluster).get(PATH).at("/nodes/1/refusal").asText());
            assertFalse(cluster.nodes.stream().anyMatch(EmbeddedNode::isRestartRequested));
        }
    }

    @Test
    void aStandaloneNodeRestartsOnlyIfDowntimeIsAccepted() throws Exception {
        try (EmbeddedCluster cluster = start(1, Map.of())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            node.api().post(PATH, CHANGE);
            String refusal =
                    assertThrows(NodeApi.Refused.class, () -> node.api().post(APPLY, Map.of()))
                            .getMessage();
            assertTrue(refusal.contains("interrupts the service"), refusal);
            node.api().post(APPLY, Map.of("allowDowntime", true));
            cluster.await("the restart", node::isRestartRequested);
            node.stop();
            start(node);
            assertTrue(awaitPhase(cluster, "IDLE").path("pending").isEmpty());
            assertFalse(node.isRestartRequested());
        }
    }

    @Test
    void aRaftGroupKeepsItsSynchronousFlush() throws Exception {
        try (EmbeddedCluster cluster = start(3, Map.of("broker.strategy", "raft"))) {
            Map<String, ?> change = Map.of("changes", Map.of("store.flush", "async"));
            String refusal =
                    assertThrows(NodeApi.Refused.class, () -> api(cluster).post(PATH, change))
                            .getMessage();
            assertTrue(refusal.endsWith("g1 uses raft, which requires store.flush=sync"), refusal);
            assertEquals(
                    "NOT_REPORTED",
                    setting(api(cluster).get("/configuration/groups"), "minZones")
                            .at("/values/0/state")
                            .asText());
        }
    }
}
