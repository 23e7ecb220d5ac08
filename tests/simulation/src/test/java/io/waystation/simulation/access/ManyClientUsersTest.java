package io.waystation.simulation.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.restore.Restores;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Runs whole nodes with the maximum of 10,000 client users, one of which is in a key rotation. */
@Tag("full")
@Tag("cluster")
final class ManyClientUsersTest {
    private static final int USERS = 10_000;
    private static final String ROTATED = "application-7";
    private static final String CHANNEL = "mastership";

    /** The stored form of the users takes more than this. */
    private static final long ALL_USERS_BYTES = 1_000_000;

    @TempDir private Path directory;
    private final Map<String, String> secrets = new TreeMap<>();
    private String previous = "";

    private void createUsers(EmbeddedCluster cluster) throws IOException {
        Path names =
                Files.write(
                        directory.resolve("names.txt"),
                        IntStream.range(0, USERS).mapToObj(i -> "application-" + i).toList());
        EmbeddedNode node = cluster.nodes.getFirst();
        try (ApiPort port = new ApiPort(node)) {
            port.signInAsAdministrator();
            node.execute(
                            "client-user",
                            "create-many",
                            names.toString(),
                            "--topic",
                            "orders*=PUB|SUB",
                            "--topic",
                            "notifications*=SUB",
                            "--group",
                            "application-*=SUB")
                    .lines()
                    .skip(1)
                    .map(row -> row.split(",", -1))
                    .forEach(row -> secrets.put(row[0], row[1]));
        }
        assertEquals(USERS, secrets.size());
        JsonNode keys = cluster.admin().post("/client-users/" + ROTATED + "/rotate-key", Map.of());
        previous = Objects.requireNonNull(secrets.put(ROTATED, keys.path("secretKey").asText()));
    }

    private boolean hasAllUsers(EmbeddedNode node) {
        ClientAccess access = node.service(ClientAccess.class).orElseThrow();
        Map<String, String> held = new TreeMap<>();
        access.rules().users().forEach((name, user) -> held.put(name, user.secretKey()));
        held.remove("(node)");
        return held.equals(secrets) && access.otherSecretKeys(ROTATED).equals(List.of(previous));
    }

    @Test
    void aClusterHoldsThemWithoutTransferringThemAgain() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of())) {
            createUsers(cluster);
            for (EmbeddedNode node : cluster.nodes) {
                cluster.await("the users", () -> hasAllUsers(node));
            }
            NodeApi admin = cluster.admin();
            String refusal =
                    assertThrows(
                                    NodeApi.Refused.class,
                                    () -> admin.post("/client-users", Map.of("accessKey", "more")))
                            .getMessage();
            assertTrue(String.valueOf(refusal).contains("at most 10000 client users"), refusal);
            admin.post("/tokens", Map.of("name", "monitor", "role", "VIEWER"));
            admin.post(
                    "/users",
                    Map.of("name", "ann", "role", "VIEWER", "password", "password-of-ann"));
            assertEquals(
                    List.of("application-9998", "application-9999"),
                    admin.get("/client-users", Map.of("offset", "9998", "limit", "50"))
                            .findValuesAsText("accessKey"));
            assertTrue(
                    admin.get("/audit", Map.of("limit", "1000"))
                            .toString()
                            .contains("application-9999 ("));

            long before = cluster.network().sentBytes(CHANNEL);
            for (EmbeddedNode node : cluster.nodes) {
                node.service(MastershipAdmin.class)
                        .orElseThrow()
                        .view()
                        .toCompletableFuture()
                        .join();
            }
            long startNs = System.nanoTime();
            admin.post("/client-users/application-1", Map.of("administrator", true));
            long sent = cluster.network().sentBytes(CHANNEL) - before;
            System.out.printf(
                    "Three polls and one change: %d bytes; the change: %d ms%n",
                    sent, (System.nanoTime() - startNs) / 1_000_000);
            assertTrue(sent > 0 && sent < ALL_USERS_BYTES, sent + " bytes");

            EmbeddedNode last = cluster.nodes.getLast();
            last.kill();
            JsonNode rotation = admin.get("/key-rotations").path(0);
            assertEquals(last.id().value(), rotation.at("/unknownNodes/0").asText());
            cluster.start(2);
            assertTrue(hasAllUsers(last), "from its own copy");
            cluster.await(
                    "its report",
                    () -> admin.get("/key-rotations").at("/0/unknownNodes").isEmpty());
        }
    }

    @Test
    void aBackupRestoresThemIntoAnotherCluster() throws Exception {
        Map<String, Object> request;
        try (EmbeddedCluster lost =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            createUsers(lost);
            request = Restores.backUpNode(lost, directory.resolve("backup"));
        }
        try (EmbeddedCluster fresh =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of())) {
            Restores.start(fresh, request);
            Restores.complete(fresh);
            assertEquals(USERS, fresh.admin().get("/client-users").size());
            for (EmbeddedNode node : fresh.nodes) {
                fresh.await("the users", () -> hasAllUsers(node));
            }
        }
    }

    @Test
    void aMirrorSiteFollowsThemAndTheirRotation() throws Exception {
        try (EmbeddedCluster primary =
                        new EmbeddedCluster(
                                directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
                EmbeddedCluster mirror =
                        new EmbeddedCluster(
                                directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            createUsers(primary);
            SiteKeys keys =
                    SiteKeys.of(new CertificateIssuer(directory).selfSigned("link", List.of(), 1));
            String nodes = "a@" + primary.linkAddress() + ",b@" + mirror.linkAddress();
            EmbeddedNode follower = mirror.nodes.getFirst();
            follower.changeSites(old ->
                    old.withKeys(keys).with(Map.of("site", "b", "primary", "a", "nodes", nodes)));
            primary.nodes
                    .getFirst()
                    .changeSites(old ->
                            old.withKeys(keys)
                                    .with(Map.of("site", "a", "primary", "a", "nodes", nodes)));
            mirror.await("the users", () -> hasAllUsers(follower));

            primary.admin().delete("/client-users/" + ROTATED + "/previous-key");
            ClientAccess access = follower.service(ClientAccess.class).orElseThrow();
            mirror.await("the retirement", () -> access.otherSecretKeys(ROTATED).isEmpty());
            assertEquals(USERS + 1, access.rules().users().size());
        }
    }
}
