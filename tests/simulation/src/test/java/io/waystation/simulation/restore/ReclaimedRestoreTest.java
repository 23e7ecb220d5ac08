package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Tests the cluster backup and restore of a group whose segments were rewritten. */
@Tag("full")
@Tag("simulation")
final class ReclaimedRestoreTest {
    /** Lies well after the first backup, and well before the end of the log. */
    private static final long REWRITTEN_BYTES = 8_000_000;

    @Test
    void sparseSegmentsKeepTheirMessagesAndOffsetsOnEveryReplica(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            NavigableMap<Long, String> kept = fill(cluster);
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            long betweenMs = System.currentTimeMillis();
            kept.putAll(fill(cluster));
            purge(cluster, "bulk", true);
            cluster.await("rewritten segments", () -> allHaveSparseSegments(cluster));
            cluster.admin().post("/cluster-backups", Map.of());
            Restores.awaitClusterBackups(cluster, 2);
            assertTimeIsRefusedBeforehand(cluster, betweenMs);
            assertTopicIsCopied(cluster, "orders", kept.size());
            assertTopicIsCopied(cluster, "bulk", 0);
            cluster.send("after the backup");

            Restores.start(cluster, Map.of());
            Restores.complete(cluster);

            assertTrue(allHaveSparseSegments(cluster));
            for (String node : cluster.ids()) {
                cluster.handOverTo(node);
                kept.put(cluster.send(node), node);
                assertEquals(kept, read(cluster, "orders"));
                assertEquals(Map.of(), read(cluster, "bulk"));
            }
        }
    }

    @Test
    void aPurgeIsUndoneByAnotherMasterAfterARewrite(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 2, Map.of())) {
            NavigableMap<Long, String> kept = fill(cluster);
            kept.putAll(fill(cluster));
            purge(cluster, "orders", false);
            purge(cluster, "bulk", true);
            cluster.await("rewritten segments", () -> allHaveSparseSegments(cluster));
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            assertTopicIsCopied(cluster, "orders", 0);
            for (String node : cluster.ids()) {
                cluster.handOverTo(node);
                assertEquals(Map.of(), read(cluster, "orders"));
            }

            cluster.admin().post("/deleted/topic/undelete", Map.of("name", "orders"));

            for (String node : cluster.ids()) {
                cluster.handOverTo(node);
                assertEquals(kept, read(cluster, "orders"));
            }
        }
    }

    private static void purge(EmbeddedCluster cluster, String topic, boolean isPermanent) {
        String path = "/topics/" + topic + "/purge";
        JsonNode positions = cluster.admin().get(path).path("positions");
        cluster.admin().post(path, Map.of("permanent", isPermanent, "positions", positions));
    }

    private static Map<Long, String> read(EmbeddedCluster cluster, String topic) throws Exception {
        try (RawClient client = new RawClient(cluster.master(), 20_000)) {
            return client.read(topic, 0);
        }
    }

    private static void assertTopicIsCopied(EmbeddedCluster cluster, String topic, int messages)
            throws Exception {
        String path =
                "/operations/"
                        + cluster.admin()
                                .post(
                                        "/restore/topic",
                                        Map.of("topic", topic, "name", topic + "-copy"))
                                .path("id")
                                .asText();
        cluster.await(
                "the copy",
                () -> !cluster.admin().get(path).path("state").asText().equals("RUNNING"));
        String result = cluster.admin().get(path).path("step").asText();
        assertTrue(
                result.contains("has %1$d messages; the backup has %1$d ".formatted(messages)),
                result);
    }

    private static void assertTimeIsRefusedBeforehand(EmbeddedCluster cluster, long timeMs) {
        String gap = "can be restored, because retention deleted a part of the log of group g1";
        assertTrue(Restores.preview(cluster, Map.of()).path("notes").toString().contains(gap));
        for (Executable request :
                List.<Executable>of(
                        () -> Restores.preview(cluster, Map.of("untilMs", timeMs)),
                        () ->
                                cluster.admin()
                                        .post(
                                                "/restore/topic",
                                                Map.of(
                                                        "topic", "orders", "name", "copy",
                                                        "untilMs", timeMs)))) {
            String message = assertThrows(NodeApi.Refused.class, request).getMessage();
            assertTrue(message.contains(gap), message);
        }
    }

    /** Fills several segments, and returns the few small messages among the large ones. */
    private static NavigableMap<Long, String> fill(EmbeddedCluster cluster) throws Exception {
        NavigableMap<Long, String> kept = new TreeMap<>();
        try (RawClient client = new RawClient(cluster.master(), 20_000)) {
            for (int i = 0; i < 60; i++) {
                kept.put(cluster.send("m" + i), "m" + i);
                assertEquals(ResponseCode.SUCCESS, client.send("bulk", "x".repeat(100_000)).code());
            }
        }
        return kept;
    }

    private static boolean allHaveSparseSegments(EmbeddedCluster cluster) {
        return cluster.nodes.stream()
                .allMatch(node ->
                        segments(node).stream()
                                .map(SegmentRow::of)
                                .filter(row -> row.basePosition() < REWRITTEN_BYTES)
                                .allMatch(SegmentRow::isSparse));
    }

    private static List<Path> segments(EmbeddedNode node) {
        return Directories.list(node.data().resolve("groups/g1/segments"));
    }
}
