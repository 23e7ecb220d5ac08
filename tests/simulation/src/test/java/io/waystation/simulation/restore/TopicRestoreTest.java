package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.cluster.MountedDisk;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.storage.DiskTurnoverTest;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests the restore of one topic into a running cluster. */
@Tag("full")
@Tag("simulation")
final class TopicRestoreTest {
    @TempDir private Path directory;

    @Test
    void copiesABackupOrAPointInTimeAndLeavesTheOriginal() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                ApiPort port = new ApiPort(cluster.nodes.getFirst())) {
            port.signInAsAdministrator();
            cluster.send("first");
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            cluster.send("second");
            Instant time = Instant.now();
            Restores.backUpNode(cluster, directory.resolve("node"));
            cluster.send("third");
            cluster.admin().post("/cluster-backups", Map.of());
            Restores.awaitClusterBackups(cluster, 2);
            cluster.send("later");

            restore(cluster, "orders --as newest");
            restore(cluster, "orders --as earlier --until " + time);
            restore(cluster, "orders --as exported --target " + directory.resolve("node"));

            assertEquals(List.of("first", "second", "third"), read(cluster, "newest"));
            assertEquals(List.of("first", "second"), read(cluster, "earlier"));
            assertEquals(List.of("first", "second"), read(cluster, "exported"));
            assertEquals(
                    cluster.admin().get("/topics/orders").get("readQueues").asInt(),
                    cluster.admin().get("/topics/newest").get("readQueues").asInt());
            assertRefused(cluster, "orders --as orders", "already in use");
            assertRefused(cluster, "orders --as %DLQ%shop", "reserved");
            assertRefused(cluster, "missing --as other", "has no topic missing");
            cluster.assertMessages("first", "second", "third", "later");
            assertEquals(
                    List.of(),
                    Directories.list(cluster.nodes.getFirst().data().resolve("backup-scratch")));
        }
    }

    @Test
    void continuesInOrderAfterTheMasterThatRanItHasStopped() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            List<String> bodies = IntStream.range(0, 200).mapToObj(i -> "m" + i).toList();
            for (String body : bodies) {
                cluster.send(body);
            }
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            EmbeddedNode owner = cluster.nodes.getLast();
            cluster.handOverTo(owner.id().value());
            owner.slowDisk(Duration.ofMillis(100));
            String id = startCopy(owner.api().asAdministrator());
            awaitFirstCopies(cluster);

            owner.isolate();
            owner.stop();

            JsonNode ended = awaitDone(cluster, id);
            assertNotEquals(owner.id().value(), ended.path("owner").asText());
            assertEquals(bodies, read(cluster, "copy"));
        }
    }

    @Test
    void copiesEachMessageOnceAlthoughASendTimesOut() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of())) {
            List<String> bodies = IntStream.range(0, 60).mapToObj(i -> "m" + i).toList();
            for (String body : bodies) {
                cluster.send(body);
            }
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            EmbeddedNode node = cluster.nodes.getFirst();
            node.slowDisk(Duration.ofMillis(100));
            String id = startCopy(cluster.admin());
            awaitFirstCopies(cluster);

            // One fsync outlasts both the send's timeout and the pause before the next attempt.
            node.slowDisk(Duration.ofSeconds(8));
            cluster.await(
                    "a failed send",
                    () ->
                            !cluster.admin()
                                    .get("/operations/" + id)
                                    .path("step")
                                    .asText()
                                    .startsWith("Copying"));
            node.slowDisk(Duration.ZERO);

            awaitDone(cluster, id);
            assertEquals(bodies, read(cluster, "copy"));
        }
    }

    @Test
    void failsIfTheCopyHasMoreMessagesThanTheBackup() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                RawClient application = new RawClient(cluster.master(), 20_000)) {
            for (int i = 0; i < 200; i++) {
                cluster.send("m" + i);
            }
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            EmbeddedNode node = cluster.nodes.getFirst();
            node.slowDisk(Duration.ofMillis(100));
            String id = startCopy(cluster.admin());
            awaitFirstCopies(cluster);

            assertEquals(ResponseCode.SUCCESS, application.send("copy", "other").code());
            node.slowDisk(Duration.ZERO);

            JsonNode ended = awaitEnd(cluster, id);
            assertEquals("FAILED", ended.path("state").asText(), ended::toString);
            assertTrue(ended.path("step").asText().contains("has 201 messages"), ended::toString);
        }
    }

    @Test
    void worksWithTlsAndAccessControlFromAnEncryptedBackup() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of())) {
            NodeApi api = cluster.admin();
            cluster.send("first");
            cluster.send("second");
            api.post("/client-users", Map.of("accessKey", "shop"));
            api.post("/access-control", Map.of("on", true));
            api.put("/tls/mode", Map.of("mode", "permissive"));
            api.put("/tls/mode", Map.of("mode", "enforcing"));
            Restores.scheduleEncryptedBackups(cluster, directory.resolve("backups"));
            Restores.awaitClusterBackups(cluster, 1);

            assertEquals(
                    "Topic copy has 2 messages; the backup has 2 in topic orders",
                    awaitDone(cluster, startCopy(api)).path("step").asText());
        }
    }

    @Test
    void crossesAnOffsetGapAndTakesInTheQueuesOfAFormerGroup() throws Exception {
        Path target = directory.resolve("backups");
        try (EmbeddedCluster former = new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of())) {
            former.send("before the gap");
            Restores.start(former, Restores.backUpNode(former, directory.resolve("node")));
            Restores.complete(former);
            former.send("after the gap");
            try (RawClient client =
                    new RawClient(
                            former.admin()
                                    .get("/broker-groups/fresh")
                                    .findValue("address")
                                    .asText(),
                            20_000)) {
                assertEquals(
                        ResponseCode.SUCCESS, client.send("orders", "of the other group").code());
            }
            Restores.backUpCluster(former, target);
        }
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                ApiPort port = new ApiPort(cluster.nodes.getFirst())) {
            port.signInAsAdministrator();
            restore(cluster, "orders --as orders --target " + target);
            cluster.assertMessages("of the other group", "before the gap", "after the gap");
        }
    }

    @Test
    void needsRoomOnlyForTheTopicOnADiskThatItsGroupHalfFills() throws Exception {
        List<MountedDisk> disks = new ArrayList<>();
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        Shape.STANDALONE,
                        1,
                        DiskTurnoverTest.SETTINGS,
                        home -> disks.add(new MountedDisk(home, 96)))) {
            List<String> bodies = IntStream.range(0, 100).mapToObj(i -> "m" + i).toList();
            try (RawClient client = new RawClient(cluster.master(), 20_000)) {
                for (String body : bodies) {
                    cluster.send(body);
                    assertEquals(
                            ResponseCode.SUCCESS, client.send("bulk", "x".repeat(400_000)).code());
                }
            }
            Restores.backUpCluster(cluster, directory.resolve("backups"));

            awaitDone(cluster, startCopy(cluster.admin()));
            assertEquals(bodies, read(cluster, "copy"));
        } finally {
            for (MountedDisk disk : disks) {
                disk.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--permanent", "--permanent=false"})
    void aPointInTimeHasThePurgesAndUndeletesBeforeIt(String option) throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                ApiPort port = new ApiPort(cluster.nodes.getFirst())) {
            port.signInAsAdministrator();
            EmbeddedNode node = cluster.nodes.getFirst();
            cluster.send("first");
            node.execute("topic", "delete", "orders", "--yes");
            Restores.backUpCluster(cluster, directory.resolve("backups"));
            node.execute("undelete", "topic", "orders");
            cluster.send("second");
            Instant undeleted = pointInTime(cluster);
            node.execute("retention", "purge", "orders", "--yes", option);
            cluster.send("third");
            Instant purged = pointInTime(cluster);
            cluster.send("later");
            cluster.admin().post("/cluster-backups", Map.of());
            Restores.awaitClusterBackups(cluster, 2);

            restore(cluster, "orders --as undeleted --until " + undeleted);
            restore(cluster, "orders --as purged --until " + purged);
            restore(cluster, "orders --as newest");

            assertEquals(List.of("first", "second"), read(cluster, "undeleted"));
            assertEquals(List.of("third"), read(cluster, "purged"));
            assertEquals(List.of("third", "later"), read(cluster, "newest"));
        }
    }

    /** Returns the time, once later writes can no longer have the same millisecond. */
    private static Instant pointInTime(EmbeddedCluster cluster) throws Exception {
        long nowMs = System.currentTimeMillis();
        cluster.await("the next millisecond", () -> System.currentTimeMillis() > nowMs);
        return Instant.ofEpochMilli(nowMs);
    }

    private static String startCopy(NodeApi api) {
        return api.post("/restore/topic", Map.of("topic", "orders", "name", "copy"))
                .path("id")
                .asText();
    }

    private static void awaitFirstCopies(EmbeddedCluster cluster) throws Exception {
        cluster.await(
                "the first copies",
                () ->
                        cluster.admin().get("/topics/copy").has("name")
                                && read(cluster, "copy").size() > 3);
    }

    private static JsonNode awaitDone(EmbeddedCluster cluster, String id) throws Exception {
        JsonNode ended = awaitEnd(cluster, id);
        assertEquals("DONE", ended.path("state").asText(), ended::toString);
        return ended;
    }

    private static JsonNode awaitEnd(EmbeddedCluster cluster, String id) throws Exception {
        String path = "/operations/" + id;
        cluster.await(
                "the end",
                () -> !cluster.admin().get(path).path("state").asText().equals("RUNNING"));
        return cluster.admin().get(path);
    }

    private static void restore(EmbeddedCluster cluster, String arguments) throws IOException {
        cluster.nodes.getFirst().execute(("backup restore-topic " + arguments).split(" "));
    }

    private static void assertRefused(EmbeddedCluster cluster, String arguments, String error) {
        String message =
                assertThrows(NodeApi.Refused.class, () -> restore(cluster, arguments)).getMessage();
        assertTrue(message.contains(error), message);
    }

    private static List<String> read(EmbeddedCluster cluster, String topic) throws Exception {
        try (RawClient client = new RawClient(cluster.master(), 20_000)) {
            return List.copyOf(client.read(topic, 0).values());
        }
    }
}
