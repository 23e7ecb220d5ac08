package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests on whole nodes that operations exclude each other, and outlast their caller and their
 * owner.
 */
@Tag("full")
@Tag("cluster")
final class LongOperationsTest {
    private static final String APPLY = "/node-settings/apply";
    private static final Map<String, ?> CHANGE = Map.of("changes", Map.of("backup.keep", "3"));

    @TempDir private Path directory;

    private EmbeddedCluster start() throws Exception {
        EmbeddedCluster cluster =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
        awaitHealthy(cluster);
        return cluster;
    }

    private static void awaitHealthy(EmbeddedCluster cluster) throws Exception {
        cluster.await(
                "a healthy cluster",
                () -> cluster.admin().get(APPLY).required("problems").isEmpty());
    }

    private static void assertRefused(String reason, Runnable request) {
        String message = assertThrows(NodeApi.Refused.class, request::run).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private static String newest(NodeApi api, String field) {
        return api.get("/operations").path(0).path(field).asText();
    }

    @Test
    void aRestoreAndARollingRestartExcludeEachOther() throws Exception {
        try (EmbeddedCluster cluster = start()) {
            NodeApi other = cluster.nodes.getLast().api();
            cluster.send("kept");
            Map<String, Object> restore = Restores.backUpNode(cluster, directory.resolve("backup"));
            cluster.admin().post("/node-settings", CHANGE);
            cluster.nodes.getLast().holdRestores();
            Restores.start(cluster, restore);
            assertRefused("in progress: Cluster restore", () -> other.post(APPLY, Map.of()));
            cluster.admin().post("/restore/cancel", Map.of());
            cluster.nodes.getLast().resumeRestores();

            other.post(APPLY, Map.of());
            assertRefused("in progress: Rolling restart", () -> Restores.start(cluster, restore));
            // A change of masters takes no lock.
            cluster.handOverTo(cluster.ids().getLast());
            cluster.admin().post("/operations/" + newest(other, "id") + "/cancel", Map.of());
            assertEquals(0, Restores.preview(cluster, restore).required("obstacles").size());
        }
    }

    @Test
    void aGroupIsDeletedOnceConsumedAlthoughTheOwnerIsLost() throws Exception {
        try (EmbeddedCluster cluster = start();
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            NodeApi api = cluster.admin();
            EmbeddedNode owner = cluster.nodes.getLast();
            cluster.handOverTo(cluster.ids().getFirst());
            cluster.send("unread");
            api.post("/broker-groups/g2/create", Map.of("members", cluster.ids()));
            api.post("/broker-groups/g2/spread-topics", Map.of());
            assertRefused(
                    "must be consumed first",
                    () -> owner.api().post("/broker-groups/g1/delete", Map.of()));
            owner.kill();
            cluster.await(
                    "a new owner",
                    () ->
                            newest(api, "owner").equals(cluster.ids().getFirst())
                                    && newest(api, "step")
                                            .equals("Waiting for the consumers of orders"));

            Puller puller = client.puller("readers");
            puller.queues("orders").forEach(queue -> puller.commit(queue, puller.maxOffset(queue)));
            cluster.await("the deletion", () -> newest(api, "state").equals("DONE"));
            assertEquals(
                    List.of("g2"), api.get("/topology").path("groups").findValuesAsText("name"));
            assertEquals(
                    "DELETE_GROUP",
                    api.post("/broker-groups/g1/delete", Map.of()).at("/steps/0/kind").asText());
            assertEquals(
                    List.of("DELETE_GROUP"),
                    api.get("/broker-groups/g1/delete").findValuesAsText("kind"));
        }
    }

    @Test
    void aRepairOutlastsItsRequestAndAnUnreachableNode() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.JOINED, 3, Map.of())) {
            NodeApi api = cluster.admin();
            EmbeddedNode owner = cluster.nodes.getLast();
            NodeApi caller = owner.api();
            // The repair cannot end while this replica cannot catch up.
            owner.stallDisk();
            String id = caller.post("/cluster/repair", Map.of()).path("operation").asText();
            assertEquals("RUNNING", api.get("/operations/" + id).path("state").asText());
            assertRefused("in progress: Cluster repair", () -> api.post(APPLY, Map.of()));
            owner.kill();
            cluster.await(
                    "a new owner that waits",
                    () -> newest(api, "step").startsWith("Unreachable nodes"));

            cluster.start(2);
            cluster.await("the repair", () -> newest(api, "state").equals("DONE"));
            assertEquals(0, api.get("/cluster/repair").required("steps").size());
        }
    }

    @Test
    void aDecommissionHoldsItsLockUntilItIsCancelledOrDone() throws Exception {
        try (EmbeddedCluster cluster = start();
                ApiPort _ = new ApiPort(cluster.nodes.getFirst())) {
            EmbeddedNode first = cluster.nodes.getFirst();
            NodeApi api = cluster.admin();
            cluster.nodes.getLast().stop();
            cluster.await(
                    "two replicas in sync",
                    () -> api.get("/broker-groups/g1").path("inSync").size() == 2);
            // It cannot end, because it would leave only one running replica.
            api.post("/nodes/" + cluster.ids().get(1) + "/decommission", Map.of());
            assertRefused("in progress: Decommission of node", () -> api.post(APPLY, Map.of()));
            first.execute("operation", "cancel", newest(api, "id"));
            assertEquals(
                    List.of("false", "false", "false"),
                    api.get("/topology").findValuesAsText("leaving"));

            first.execute("node", "decommission", cluster.ids().getLast());
            assertTrue(first.execute("operation", "wait", newest(api, "id")).contains("DONE"));
        }
    }
}
