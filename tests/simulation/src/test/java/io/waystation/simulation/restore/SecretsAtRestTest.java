package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.ImageFile;
import io.waystation.management.monitoring.alert.NodeAlarms;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.DataSearch;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.Credentials;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tests that no secret reaches a data directory, and each way of getting a lost key back. */
@Tag("full")
@Tag("backup")
final class SecretsAtRestTest {
    private static final String USER_KEY = "secret-key-of-the-shop";
    private static final String MAIL = "password-of-the-mail-relay";
    private static final String HOOK = "token-of-the-webhook";
    private static final String BACKUP = "passphrase-of-the-backups";
    private static final String RECOVERY = "the recovery passphrase";
    private static final List<String> SECRETS = List.of(USER_KEY, MAIL, HOOK, BACKUP, RECOVERY);

    @TempDir private Path directory;

    @Test
    void noDataDirectoryHoldsASecretBeforeOrAfterARestoreOnNewMachines() throws Exception {
        Map<String, String> target =
                Map.of(
                        "location",
                        Files.createDirectory(directory.resolve("target")).toString(),
                        "passphrase",
                        BACKUP);
        List<String> secrets = new ArrayList<>(SECRETS);
        try (EmbeddedCluster lost = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            lost.send("kept");
            storeSecrets(lost);
            lost.admin().put("/tls/mode", Map.of("mode", "permissive"));
            lost.admin().put("/secrets/passphrase", Map.of("passphrase", RECOVERY));
            lost.admin().put("/cluster-backups/schedule", target);
            Restores.awaitClusterBackups(lost, 1);
            awaitStates(lost, "HAS_KEY");
            EmbeddedNode first = lost.nodes.getFirst();
            secrets.add(Credentials.read(etc(first, "client-keys")).secretKey());
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(keyFile(first))));
            Files.readAllLines(keyFile(first)).stream()
                    .filter(line -> line.startsWith("key "))
                    .forEach(line -> secrets.add(line.split(" ", -1)[2]));
            assertNoSecrets(lost, secrets);
        }
        try (EmbeddedCluster fresh = new EmbeddedCluster(directory, Shape.JOINED, 2, Map.of())) {
            Restores.start(fresh, Map.of("target", target));
            Restores.complete(fresh);
            awaitStates(fresh, "HAS_KEY");
            awaitUser(fresh);
            fresh.assertMessages("kept");
            // A node uses the backup's users until it has read them back from the controller.
            for (EmbeddedNode node : fresh.nodes) {
                fresh.await(
                        "the imported users",
                        () -> Files.notExists(node.data().resolve("client-keys")));
            }
            assertNoSecrets(fresh, secrets);
        }
    }

    @Test
    void aNodeGetsTheKeyFromItsPeersAndAllNodesFromThePassphrase() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of("tls.mode", "permissive"))) {
            storeSecrets(cluster);
            cluster.admin()
                    .put("/secrets/passphrase", Map.of("passphrase", "an earlier passphrase"));
            cluster.admin().put("/secrets/passphrase", Map.of("passphrase", RECOVERY));
            cluster.admin().post("/access-control", Map.of("on", true));
            String authority = authority(cluster.nodes.getFirst());

            cluster.nodes.get(2).stop();
            Files.writeString(keyFile(cluster.nodes.get(2)), "damaged");
            cluster.start(2);
            awaitRecovery(cluster, authority);
            assertEquals(
                    "damaged",
                    Files.readString(etc(cluster.nodes.get(2), "secrets.keys.damaged-1")));

            loseAllKeys(cluster);
            for (EmbeddedNode node : cluster.nodes) {
                assertTrue(node.service(ClientAccess.class).orElseThrow().lockout().isPresent());
            }
            assertRefused(
                    "lacks their key",
                    () -> cluster.admin().post("/client-users", Map.of("accessKey", "other")));
            assertRefused(
                    "incorrect",
                    () ->
                            cluster.admin()
                                    .post(
                                            "/secrets/unlock",
                                            Map.of("passphrase", "an earlier passphrase")));
            cluster.admin().post("/secrets/unlock", Map.of("passphrase", RECOVERY));
            awaitRecovery(cluster, authority);
        }
    }

    @Test
    void aStandaloneNodeRecoversFromItsKeyFileAndFromThePassphrase() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory, Shape.STANDALONE, 1, Map.of("tls.mode", "permissive"))) {
            EmbeddedNode node = cluster.nodes.getFirst();
            storeSecrets(cluster);
            assertRefused(
                    "16 to 500",
                    () ->
                            cluster.admin()
                                    .put("/secrets/passphrase", Map.of("passphrase", "short")));
            cluster.admin().put("/secrets/passphrase", Map.of("passphrase", RECOVERY));
            String authority = authority(node);
            String keys = Files.readString(keyFile(node));

            Files.delete(keyFile(node));
            cluster.await("the rewritten file", () -> Files.exists(keyFile(node)));

            loseAllKeys(cluster);
            assertTrue(alarms(node).contains("TLS_CA_LOCKED"));
            Files.writeString(keyFile(node), keys);
            awaitRecovery(cluster, authority);

            loseAllKeys(cluster);
            Path file = Files.writeString(directory.resolve("passphrase"), RECOVERY + "\r\n");
            try (ApiPort _ = new ApiPort(node)) {
                assertTrue(node.execute("secrets", "status").contains("LOCKED"));
                assertTrue(
                        node.execute("secrets", "unlock", "--passphrase-file=" + file)
                                .contains("HAS_KEY"));
            }
            awaitRecovery(cluster, authority);
            assertNoSecrets(cluster, SECRETS);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "JOINED"})
    void messagesSurviveTheLossOfKeyAndPassphrase(Shape shape) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, shape, 1, Map.of())) {
            cluster.send("before");
            storeSecrets(cluster);
            assertRefused(
                    "nothing to discard", () -> cluster.admin().post("/secrets/discard", Map.of()));
            loseAllKeys(cluster);
            cluster.send("locked");
            cluster.await(
                    "the deletion",
                    () ->
                            cluster.admin()
                                            .post("/secrets/discard", Map.of())
                                            .path("unreadableEntries")
                                            .asInt()
                                    == 0);
            storeSecrets(cluster);
            awaitStates(cluster, "HAS_KEY");
            awaitUser(cluster);
            cluster.assertMessages("before", "locked");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "JOINED"})
    void anAlarmNamesWhatADiscardHasTurnedOff(Shape shape) throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, shape, 1, Map.of())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            Map<String, String> target =
                    Map.of(
                            "location",
                            Files.createDirectory(directory.resolve("to")).toString(),
                            "passphrase",
                            "");
            storeSecrets(cluster);
            cluster.admin().put("/cluster-backups/schedule", target);
            loseAllKeys(cluster);
            cluster.send("locked");
            cluster.admin().post("/secrets/discard", Map.of());
            node.stop();
            cluster.start(0);
            cluster.send("discarded");
            assertDiscarded(
                    cluster, "the backup schedule, client users, the webhook, alarm mail. Set");

            cluster.admin().put("/cluster-backups/schedule", target);
            assertDiscarded(cluster, "client users, the webhook, alarm mail. Set");
            cluster.admin().delete("/cluster-backups/schedule");
            cluster.admin().post("/client-users", Map.of("accessKey", "shop"));
            assertDiscarded(cluster, "the webhook, alarm mail. Set");

            try (ApiPort _ = new ApiPort(node)) {
                assertTrue(node.execute("secrets", "status").contains("again: WEB_HOOK, MAIL"));
                assertFalse(node.execute("secrets", "dismiss").contains("WEB_HOOK"));
            }
            assertFalse(alarms(node).contains("SECRETS_DISCARDED"));
        }
    }

    private static void assertDiscarded(EmbeddedCluster cluster, String features) {
        String check = cluster.admin().get("/cluster/check").toString();
        assertTrue(check.contains("SECRETS_DISCARDED"), check);
        assertTrue(check.contains("were discarded: " + features), check);
    }

    @Test
    void theStartEncryptsThePlaintextSecretsOfAnOldHome() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            node.stop();
            Map<String, String> stored =
                    new TreeMap<>(
                            new ImageFile(node.data(), true, new DamageAlarms())
                                    .read()
                                    .orElseThrow()
                                    .documents()
                                    .values());
            stored.put("client-user.shop", USER_KEY + "  *=PUB ");
            stored.put("client-user.(node)", "old-key-of-the-nodes administrator  ");
            Files.delete(node.data().resolve("metadata"));
            Files.delete(node.data().resolve("metadata.spare"));
            try (H2Database rows = NodeMetadata.openDatabase(node.data().resolve("management"))) {
                assertTrue(rows.update("insert into key_value_revision values (1)"));
                for (Map.Entry<String, String> entry : stored.entrySet()) {
                    assertTrue(
                            rows.update(
                                    "insert into key_value values (?, ?)",
                                    entry.getKey(),
                                    entry.getValue()));
                }
            }
            assertEquals(
                    List.of("management/management.mv.db"),
                    DataSearch.filesWith(node.data(), SECRETS));

            cluster.start(0);
            cluster.send("again");
            cluster.await(
                    "the migration",
                    () ->
                            cluster.admin().get("/secrets").path("plaintextEntries").asInt() == 0
                                    && Files.notExists(node.data().resolve("client-keys")));
            node.stop();
            assertEquals(List.of(), DataSearch.filesWith(node.data(), SECRETS));
            cluster.start(0);
            awaitUser(cluster);
            assertEquals(List.of(), alarms(node));

            cluster.send("rotate");
            replaceNodeKey(cluster);
            String replacement = Credentials.read(etc(node, "client-keys")).secretKey();
            node.stop();
            assertEquals(List.of(), DataSearch.filesWith(node.data(), List.of(replacement)));
        }
    }

    /** Follows the manual's steps for the nodes' own key, whose plaintext may have remained. */
    private static void replaceNodeKey(EmbeddedCluster cluster) throws Exception {
        EmbeddedNode node = cluster.nodes.getFirst();
        ClientAccess access = node.service(ClientAccess.class).orElseThrow();
        cluster.admin().post("/access-control", Map.of("on", true));
        String earlier = Credentials.read(etc(node, "client-keys")).secretKey();
        try (ApiPort port = new ApiPort(node)) {
            port.signInAsAdministrator();
            String unused = node.execute("client-user", "rotate-key", "(node)");
            assertEquals(List.of(earlier), access.otherSecretKeys("(node)"));
            unused = node.execute("client-user", "retire-key", "(node)");
        }
        String current = Credentials.read(etc(node, "client-keys")).secretKey();
        assertNotEquals(earlier, current);
        assertEquals(current, access.rules().users().get("(node)").secretKey());
        assertEquals(List.of(), access.otherSecretKeys("(node)"));
        // The console signs this request to the broker.
        cluster.admin().post("/topics", Map.of("name", "after-rotation"));
        assertRefused("no client user", () -> cluster.admin().delete("/client-users/(node)"));
    }

    @Test
    void discardWaitsForANodeThatMayHaveTheKey() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.JOINED, 2, Map.of())) {
            EmbeddedNode first = cluster.nodes.getFirst();
            storeSecrets(cluster);
            awaitStates(cluster, "HAS_KEY");
            assertTrue(
                    cluster.admin()
                            .get("/cluster/check")
                            .findValuesAsText("kind")
                            .contains("NO_RECOVERY_PASSPHRASE"));
            cluster.nodes.get(1).stop();
            first.stop();
            Files.delete(keyFile(first));
            cluster.start(0);
            assertRefused(
                    "may have the key", () -> cluster.admin().post("/secrets/discard", Map.of()));

            Map<String, ?> ignoring = Map.of("ignoreNodes", List.of(cluster.ids().get(1)));
            cluster.await(
                    "the deletion",
                    () ->
                            cluster.admin()
                                    .post("/secrets/discard", ignoring)
                                    .path("keyId")
                                    .asText()
                                    .isEmpty());
            first.stop();
            assertTrue(
                    DataSearch.filesWith(first.data(), List.of("client-user.shop\t$enc1$")).stream()
                            .anyMatch(file -> file.startsWith("management/discarded-secrets-")));
        }
    }

    private static void storeSecrets(EmbeddedCluster cluster) {
        cluster.admin().post("/client-users", Map.of("accessKey", "shop", "secretKey", USER_KEY));
        // The longest value grows beyond the store's ordinary limit when it is encrypted.
        cluster.admin()
                .post(
                        "/settings",
                        Map.of(
                                "MAIL_PASSWORD",
                                MAIL + "密".repeat(1_000 - MAIL.length()),
                                "WEB_HOOK_SECRET",
                                HOOK));
    }

    private static void loseAllKeys(EmbeddedCluster cluster) throws Exception {
        for (EmbeddedNode node : cluster.nodes) {
            node.stop();
            Files.delete(keyFile(node));
        }
        for (int i = 0; i < cluster.nodes.size(); i++) {
            cluster.start(i);
        }
        for (EmbeddedNode node : cluster.nodes) {
            cluster.await("the alarm", () -> alarms(node).contains("SECRETS_LOCKED"));
        }
        awaitStates(cluster, "LOCKED");
    }

    private static void awaitRecovery(EmbeddedCluster cluster, String authority) throws Exception {
        awaitStates(cluster, "HAS_KEY");
        awaitUser(cluster);
        for (EmbeddedNode node : cluster.nodes) {
            cluster.await("the CA", () -> authority(node).equals(authority));
            cluster.await(
                    "the end of the alarms",
                    () ->
                            alarms(node).stream()
                                    .noneMatch(kind -> kind.matches(".*LOCKED|CLIENT_USERS.*")));
        }
    }

    private static void awaitStates(EmbeddedCluster cluster, String state) throws Exception {
        cluster.await(
                state,
                () ->
                        cluster
                                .nodes
                                .getFirst()
                                .api()
                                .get("/secrets")
                                .findValuesAsText("state")
                                .stream()
                                .allMatch(state::equals));
    }

    /** Waits until every broker would verify the user's signature with the right secret key. */
    private static void awaitUser(EmbeddedCluster cluster) throws Exception {
        for (EmbeddedNode node : cluster.nodes) {
            ClientAccess access = node.service(ClientAccess.class).orElseThrow();
            cluster.await(
                    "the client user",
                    () ->
                            access.rules().users().containsKey("shop")
                                    && access.rules()
                                            .users()
                                            .get("shop")
                                            .secretKey()
                                            .equals(USER_KEY));
        }
    }

    private static void assertNoSecrets(EmbeddedCluster cluster, List<String> known)
            throws Exception {
        List<String> secrets = new ArrayList<>(known);
        for (EmbeddedNode node : cluster.nodes) {
            node.service(NodeTransport.class)
                    .orElseThrow()
                    .tls()
                    .identity()
                    .ifPresent(identity -> secrets.add(DataSearch.lineOfKey(identity.pem())));
        }
        secrets.add("-----BEGIN PRIVATE KEY");
        for (EmbeddedNode node : cluster.nodes) {
            node.kill();
        }
        for (EmbeddedNode node : cluster.nodes) {
            assertEquals(List.of(), DataSearch.filesWith(node.data(), secrets));
        }
    }

    private static String authority(EmbeddedNode node) {
        return node.api().get("/tls").at("/authorities/0/fingerprint").asText();
    }

    private static List<String> alarms(EmbeddedNode node) {
        return node.service(NodeAlarms.class).orElseThrow().local().stream()
                .map(ReplicaAlarm::kind)
                .toList();
    }

    private static Path keyFile(EmbeddedNode node) {
        return etc(node, "secrets.keys");
    }

    private static Path etc(EmbeddedNode node, String name) {
        return node.data().resolveSibling("etc").resolve(name);
    }

    private static void assertRefused(String expected, Executable request) {
        String message = assertThrows(NodeApi.Refused.class, request).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
