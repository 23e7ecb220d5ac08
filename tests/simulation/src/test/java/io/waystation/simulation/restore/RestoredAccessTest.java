package io.waystation.simulation.restore;

import static io.waystation.simulation.restore.ClusterRestoreTest.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.store.BackupSettings;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Restores a backup from before a key and a token were revoked, and access control was on. */
@Tag("full")
@Tag("backup")
final class RestoredAccessTest {
    private static final Map<String, String> ONE_COPY = Map.of("broker.minInSync", "1");

    @TempDir private Path directory;

    private String token = "";

    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "LISTED"})
    void revocationsStayThroughTwoRestores(Shape shape) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, shape, 1, ONE_COPY)) {
            Map<String, Object> request = backUpAndRevoke(cluster);
            // The second restore finds a cluster whose id is no longer the backup's.
            for (int round = 1; round <= 2; round++) {
                String notes = Restores.start(cluster, request).path("notes").toString();
                Restores.complete(cluster);
                assertRevoked(cluster);
                assertTrue(notes.contains("client users and console settings stay"), notes);
            }
        }
    }

    @Test
    void aRevocationDuringTheRestoreStays() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.STANDALONE, 1, ONE_COPY)) {
            Map<String, Object> request = backUp(cluster);
            cluster.nodes.getFirst().holdRestores();
            Restores.start(cluster, request);
            revoke(cluster.admin());
            cluster.nodes.getFirst().resumeRestores();
            Restores.complete(cluster);
            assertRevoked(cluster);
        }
    }

    @Test
    void theBackupsAccountsReturnOnRequestButLowerNoSetting() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 1, ONE_COPY)) {
            Map<String, Object> request = new HashMap<>(backUpAndRevoke(cluster));
            request.put("keepAccounts", false);
            JsonNode plan = Restores.start(cluster, request);
            Restores.complete(cluster);

            assertEquals(List.of("leaked"), clientUsers(cluster));
            cluster.admin().withToken(token).get("/topics");
            assertClosed(cluster);
            String notes = plan.path("notes").toString();
            assertTrue(notes.contains("access-control=on, LOCAL_PASSWORD_RESET=off"), notes);
        }
    }

    @Test
    void anOfflineRestoreKeepsTheRevocationsToo() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 1, ONE_COPY)) {
            backUpAndRevoke(cluster);
            restoreOffline(cluster, "--replace");
            assertRevoked(cluster);

            restoreOffline(cluster, "--replace", "--settings");
            assertEquals(List.of("leaked"), clientUsers(cluster));
            assertClosed(cluster);
        }
    }

    @Test
    void anOfflineRestoreOfAnotherClustersBackupKeepsTheCurrentAccounts() throws Exception {
        try (EmbeddedCluster lost =
                new EmbeddedCluster(directory.resolve("lost"), Shape.LISTED, 1, ONE_COPY)) {
            backUp(lost);
        }
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 1, ONE_COPY)) {
            addClientUser(cluster.admin(), "current");

            restoreOffline(cluster, "--replace");

            assertEquals(List.of("current"), clientUsers(cluster));
        }
    }

    @Test
    void anOfflineRestoreGivesANodeWithoutACaTheBackupsTls() throws Exception {
        JsonNode before;
        try (EmbeddedCluster lost =
                new EmbeddedCluster(directory.resolve("lost"), Shape.LISTED, 1, ONE_COPY)) {
            lost.admin().put("/tls/mode", Map.of("mode", "permissive"));
            before = lost.admin().get("/tls");
            backUp(lost);
        }
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 1, ONE_COPY)) {
            restoreOffline(cluster, "--replace", "--settings");

            JsonNode after = cluster.admin().get("/tls");
            assertEquals(
                    "separate", cluster.admin().get("/settings").path("GRPC_NAMESPACES").asText());
            assertEquals("permissive", after.path("mode").asText());
            assertEquals(before.path("trustPem"), after.path("trustPem"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"permissive", "enforcing"})
    void aNodeThatLosesItsDataKeepsEnforcingTls(String modeOfBackup) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.STANDALONE, 1, ONE_COPY)) {
            EmbeddedNode node = cluster.nodes.getFirst();
            cluster.send("kept");
            cluster.admin().put("/tls/mode", Map.of("mode", modeOfBackup));
            Restores.backUpNode(cluster, directory.resolve("backup"));
            cluster.admin().put("/tls/mode", Map.of("mode", "enforcing"));
            JsonNode authority = cluster.admin().get("/tls").path("trustPem");

            loseData(cluster);
            assertEquals("enforcing", node.api().get("/tls").path("mode").asText());
            cluster.await(
                    "the alarm",
                    () -> node.api().get("/alarms").toString().contains("TLS_CA_LOCKED"));

            restoreOffline(cluster, "--replace", "--settings");
            assertEquals("enforcing", cluster.admin().get("/tls").path("mode").asText());
            assertEquals(authority, cluster.admin().get("/tls").path("trustPem"));

            cluster.admin().put("/tls/mode", Map.of("mode", "disabled"));
            loseData(cluster);
            assertEquals("disabled", node.api().get("/tls").path("mode").asText());
        }
    }

    private void loseData(EmbeddedCluster cluster) throws Exception {
        EmbeddedNode node = cluster.nodes.getFirst();
        node.stop();
        Directories.delete(node.data());
        cluster.start(0);
    }

    private void restoreOffline(EmbeddedCluster cluster, String... options) throws Exception {
        EmbeddedNode node = cluster.nodes.getFirst();
        node.stop();
        List<String> command =
                new ArrayList<>(
                        List.of("backup", "restore", directory.resolve("backup").toString()));
        command.addAll(List.of(options));
        node.execute(command.toArray(String[]::new));
        cluster.start(0);
        cluster.await(
                "the import", () -> Files.notExists(node.data().resolve(BackupSettings.PENDING)));
    }

    private Map<String, Object> backUpAndRevoke(EmbeddedCluster cluster) throws Exception {
        Map<String, Object> request = backUp(cluster);
        revoke(cluster.admin());
        return request;
    }

    private Map<String, Object> backUp(EmbeddedCluster cluster) throws Exception {
        cluster.send("kept");
        addClientUser(cluster.admin(), "leaked");
        token =
                cluster.admin()
                        .post("/tokens", Map.of("name", "leaked", "role", "viewer"))
                        .path("token")
                        .asText();
        return Restores.backUpNode(cluster, directory.resolve("backup"));
    }

    private static void revoke(NodeApi admin) {
        addClientUser(admin, "current");
        admin.delete("/client-users/leaked");
        admin.delete("/tokens/leaked");
        admin.post("/access-control", Map.of("on", true));
        admin.post("/settings", Map.of("LOCAL_PASSWORD_RESET", "off"));
    }

    private static void addClientUser(NodeApi admin, String name) {
        admin.post("/client-users", Map.of("accessKey", name, "secretKey", "secret-of-" + name));
    }

    private static List<String> clientUsers(EmbeddedCluster cluster) {
        return cluster.admin().get("/client-users").findValuesAsText("accessKey");
    }

    private void assertRevoked(EmbeddedCluster cluster) throws Exception {
        assertEquals(List.of("current"), clientUsers(cluster));
        assertRefused("revoked", () -> cluster.admin().withToken(token).get("/topics"));
        assertClosed(cluster);
    }

    private static void assertClosed(EmbeddedCluster cluster) throws Exception {
        assertTrue(cluster.admin().get("/access-control").path("on").asBoolean());
        assertEquals("off", cluster.admin().get("/settings").path("LOCAL_PASSWORD_RESET").asText());
        cluster.await("a master", () -> !cluster.master().isEmpty());
        try (RawClient stranger = new RawClient(cluster.master(), 20_000)) {
            assertNotEquals(ResponseCode.SUCCESS, stranger.send("orders", "no key").code());
        }
    }
}
