package io.waystation.simulation.restore;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.transport.ClusterSecret;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.DataSearch;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.server.DiskImage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Tests rotations together with lost owners, outdated disks, lost keys and restores. */
@Tag("full")
@Tag("backup")
final class RotationTest {
    private static final String SECRET = "/secrets/rotate-cluster-secret";
    private static final String KEY = "/secrets/rotate-key";
    private static final String RECOVERY = "the recovery passphrase";
    private static final Map<String, String> PASSPHRASE = Map.of("passphrase", RECOVERY);
    private static final Map<String, String> TLS = Map.of("tls.mode", "permissive");

    @TempDir private Path directory;

    @Test
    void aRotationOutlivesItsOwnerAndAnOutdatedDiskDoesNotUndoIt() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, TLS)) {
            NodeApi admin = cluster.admin();
            EmbeddedNode last = cluster.nodes.getLast();
            cluster.send("before");
            admin.post("/client-users", Map.of("accessKey", "shop"));
            admin.put("/secrets/passphrase", PASSPHRASE);
            assertRefused(
                    "is running",
                    () -> admin.post(SECRET, Map.of("exclude", List.of(last.id().value()))));
            assertRefused(
                    "no such", () -> admin.post(SECRET, Map.of("exclude", List.of("no such"))));
            last.stop();
            DiskImage oldData = DiskImage.of(last.data());
            DiskImage oldEtc = DiskImage.of(etc(last));
            cluster.send("down");

            JsonNode replaced = admin.post(KEY, PASSPHRASE);
            assertRefused("Another operation", () -> admin.post(SECRET, Map.of()));
            JsonNode rotation = cluster.nodes.get(1).api().post(KEY, PASSPHRASE);
            await(cluster, replaced, "state", "CANCELLED");
            cluster.nodes.get(1).kill();
            cluster.start(2);
            await(cluster, rotation, "step", "unreachable nodes: " + cluster.ids().get(1));
            cluster.start(1);
            await(cluster, rotation, "state", "DONE");

            // An earlier attempt ended after one node had changed to its secret.
            cluster.nodes.forEach(node ->
                    transport(node)
                            .secret()
                            .orElseThrow()
                            .advance(ClusterSecret.Step.ACCEPT, "abandoned"));
            transport(last).secret().orElseThrow().advance(ClusterSecret.Step.USE, "abandoned");
            assertRefused("unfinished", () -> admin.post("/join-tokens", Map.of()));
            await(cluster, admin.post(SECRET, Map.of()), "state", "DONE");
            List<String> secrets = transport(last).acceptedSecrets();
            String token = admin.post("/join-tokens", Map.of()).path("joinToken").asText();

            last.stop();
            assertEquals(List.of(), DataSearch.filesWith(last.data(), secrets));
            oldEtc.writeTo(etc(last));
            assertTrue(
                    last.start(Duration.ZERO).orElse("").contains("older than the last rotation"));
            oldData.writeTo(last.data());
            cluster.send("outdated");
            last.execute("node", "rejoin", token);
            cluster.start(2);
            cluster.handOverTo(last.id().value());
            cluster.assertMessages("before", "down", "outdated");
            awaitUser(cluster, last);
        }
    }

    @Test
    void aRotationThatStopsHalfwayRaisesAnAlarmAndAnotherNodeFinishesIt() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            NodeTransport first = transport(cluster.nodes.getFirst());
            // A directory in its place makes the file unwritable, even for root.
            Path obstacle =
                    Files.createDirectory(etc(cluster.nodes.getLast()).resolve(ClusterSecret.FILE));
            JsonNode rotation = cluster.nodes.get(1).api().post(SECRET, Map.of());
            await(cluster, rotation, "step", "Cannot store the cluster secret");
            List<String> halfway = first.acceptedSecrets();
            assertEquals(2, halfway.size());
            assertFalse(hasAlarm(cluster));

            cluster.nodes.get(1).kill();
            await(cluster, rotation, "step", "unreachable nodes: " + cluster.ids().get(1));
            cluster.await("the alarm", () -> hasAlarm(cluster));
            Files.delete(obstacle);
            cluster.start(1);
            await(cluster, rotation, "state", "DONE");
            assertTrue(Collections.disjoint(halfway, first.acceptedSecrets()));
            for (EmbeddedNode node : cluster.nodes) {
                assertEquals(first.acceptedSecrets(), transport(node).acceptedSecrets());
            }
            cluster.await("the end of the alarm", () -> !hasAlarm(cluster));
        }
    }

    private static boolean hasAlarm(EmbeddedCluster cluster) {
        return cluster.admin()
                .get("/alarms")
                .findValuesAsText("name")
                .contains("SECRET_ROTATION_UNFINISHED");
    }

    @Test
    void aBackupFromBeforeBothRotationsRestores() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of())) {
            EmbeddedNode first = cluster.nodes.getFirst();
            cluster.send("kept");
            cluster.admin().post("/client-users", Map.of("accessKey", "shop"));
            Map<String, String> target =
                    Map.of(
                            "location",
                            Files.createDirectory(directory.resolve("to")).toString(),
                            "passphrase",
                            "passphrase of the backups");
            cluster.admin().put("/cluster-backups/schedule", target);
            Restores.awaitClusterBackups(cluster, 1);
            String oldKey = cluster.admin().get("/secrets").path("keyId").asText();
            try (ApiPort _ = new ApiPort(first)) {
                assertTrue(first.execute("secrets", "rotate-cluster-secret").contains("DONE"));
                assertTrue(first.execute("secrets", "rotate-key").contains("DONE"));
                first.execute("join-token", "create");
            }
            List<String> rotated = transport(first).acceptedSecrets();
            cluster.admin().delete("/client-users/shop");

            Restores.start(cluster, Map.of("target", target, "keepAccounts", false));
            Restores.complete(cluster);
            cluster.assertMessages("kept");
            awaitUser(cluster, first);
            assertEquals(rotated, transport(first).acceptedSecrets());
            assertNotEquals(oldKey, cluster.admin().get("/secrets").path("keyId").asText());
            assertEquals(0, cluster.admin().get("/join-tokens").size());
        }
    }

    @Test
    void aChangeOfThePassphraseEndsAWaitingRotation() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.JOINED, 2, Map.of())) {
            cluster.nodes.getLast().stop();
            JsonNode rotation = cluster.admin().post(KEY, Map.of());
            cluster.admin().put("/secrets/passphrase", PASSPHRASE);
            cluster.start(1);
            await(cluster, rotation, "step", "passphrase has changed");
            assertTrue(
                    cluster.admin()
                                    .post("/secrets/unlock", PASSPHRASE)
                                    .path("passphraseSetMs")
                                    .asLong()
                            > 0);
        }
    }

    @Test
    void nothingNeedsTheOldKeyAndThePassphraseRecoversBoth() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.STANDALONE, 1, TLS)) {
            EmbeddedNode node = cluster.nodes.getFirst();
            cluster.admin().post("/client-users", Map.of("accessKey", "shop"));
            String oldKey =
                    cluster.admin().put("/secrets/passphrase", PASSPHRASE).path("keyId").asText();
            assertRefused("no cluster secret", () -> node.api().post(SECRET, Map.of()));
            assertRefused("Give the recovery passphrase", () -> node.api().post(KEY, Map.of()));
            assertRefused("incorrect", () -> node.api().post(KEY, Map.of("passphrase", "wrong")));
            try (ApiPort _ = new ApiPort(node)) {
                node.execute(
                        "secrets",
                        "rotate-key",
                        "--passphrase-file="
                                + Files.writeString(directory.resolve("passphrase"), RECOVERY));
            }
            node.stop();
            assertEquals(List.of(), DataSearch.filesWith(node.data(), List.of(oldKey)));

            Path keys = etc(node).resolve("secrets.keys");
            Files.delete(keys);
            cluster.start(0);
            node.api().post("/secrets/unlock", PASSPHRASE);
            awaitUser(cluster, node);
            assertTrue(Files.readString(keys).contains("key " + oldKey));
        }
    }

    private static void await(
            EmbeddedCluster cluster, JsonNode operation, String field, String text)
            throws Exception {
        cluster.await(
                text,
                () ->
                        cluster.admin()
                                .get("/operations/" + operation.path("id").asText())
                                .path(field)
                                .asText()
                                .contains(text));
    }

    private static void awaitUser(EmbeddedCluster cluster, EmbeddedNode node) throws Exception {
        NodeApi admin = node.api().asAdministrator();
        cluster.await(
                "the user",
                () -> admin.get("/client-users").findValuesAsText("accessKey").contains("shop"));
    }

    private static NodeTransport transport(EmbeddedNode node) {
        return node.service(NodeTransport.class).orElseThrow();
    }

    private static Path etc(EmbeddedNode node) {
        return node.data().resolveSibling("etc");
    }
}
