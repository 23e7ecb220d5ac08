package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Tests what a restore brings back, and what it keeps. */
@Tag("full")
@Tag("backup")
final class ClusterRestoreTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"single", "sync", "async", "raft"})
    void goesBackTwiceWithoutReusingAnOffsetOrDeletingAStore(String strategy) throws Exception {
        boolean isStandalone = strategy.equals("single");
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        isStandalone ? Shape.STANDALONE : Shape.LISTED,
                        isStandalone ? 1 : 3,
                        Map.of("broker.strategy", strategy))) {
            cluster.send("kept");
            cluster.assertMessages("kept");
            Map<String, Object> request = Restores.backUpNode(cluster, directory.resolve("backup"));
            long last = cluster.send("undone");
            if (!isStandalone) {
                // A raft group serves before the controller has recorded its election.
                cluster.await("the first event", () -> !cluster.admin().get("/events").isEmpty());
            }

            for (int round = 1; round <= 2; round++) {
                List<JsonNode> events = cluster.admin().get("/events").valueStream().toList();
                assertEquals(isStandalone && round == 1, events.isEmpty(), events.toString());
                JsonNode plan = Restores.start(cluster, request);
                assertEquals(strategy, plan.at("/groups/0/strategy").asText());
                Restores.complete(cluster);
                List<JsonNode> later = cluster.admin().get("/events").valueStream().toList();
                assertTrue(later.containsAll(events), events + " are not all in " + later);

                long next = cluster.send("new");
                assertTrue(next > last + (1L << 43), next + " after " + last);
                last = next;
                cluster.assertMessages("kept", "new");
                assertEquals(
                        strategy,
                        cluster.admin().get("/broker-groups/g1").path("strategy").asText());
                assertEquals(
                        Collections.nCopies(round * cluster.nodes.size(), "restored"),
                        cluster.admin().get("/quarantine").findValuesAsText("cause"));
            }
        }
    }

    @Test
    void aDestroyedClusterIsRestoredOnOtherNodesWithItsGroupsOptionsAndCa() throws Exception {
        Map<String, String> target =
                Map.of(
                        "location",
                        Files.createDirectory(directory.resolve("target")).toString(),
                        "passphrase",
                        "only for this test");
        String authority;
        try (EmbeddedCluster lost =
                new EmbeddedCluster(
                        directory,
                        Shape.LISTED,
                        3,
                        Map.of("broker.retention.hours", "720", "tls.mode", "permissive"))) {
            NodeApi admin = lost.admin();
            admin.post(
                    "/broker-groups/later/create",
                    Map.of("strategy", "raft", "members", lost.ids()));
            admin.post(
                    "/users",
                    Map.of("name", "ann", "role", "VIEWER", "password", "password-of-ann"));
            Files.writeString(
                    lost.nodes.get(2).data().resolve("nameserver-kv"),
                    "waystation-kv 1\nspace key value\n");
            lost.send("kept");
            authority = admin.get("/tls").at("/authorities/0/fingerprint").asText();
            admin.put("/cluster-backups/schedule", target);
            Restores.awaitClusterBackups(lost, 1);
        }

        try (EmbeddedCluster fresh = new EmbeddedCluster(directory, Shape.JOINED, 4, Map.of())) {
            Map<String, Object> locked =
                    Map.of("target", Map.of("location", target.get("location")));
            assertRefused("another passphrase", () -> Restores.preview(fresh, locked));
            assertRefused(
                    "to confirm it",
                    () -> fresh.admin().post("/restore", Map.of("target", target)));
            assertRefused(
                    "ADMINISTRATOR",
                    () ->
                            fresh.nodes
                                    .getFirst()
                                    .api()
                                    .post("/restore", Map.of("target", target, "preview", true)));

            JsonNode plan = Restores.start(fresh, Map.of("target", target));
            assertFalse(plan.toString().contains("only for this test"));
            Restores.complete(fresh);

            fresh.send("new");
            fresh.assertMessages("kept", "new");
            NodeApi admin = fresh.admin();
            JsonNode topology = admin.get("/topology").path("groups");
            assertEquals(List.of("g1", "later"), topology.findValuesAsText("name"));
            assertEquals(plan.path("groups").findValues("members"), topology.findValues("members"));
            assertEquals(3, plan.at("/groups/1/members").size());
            assertEquals(
                    List.of("sync", "raft"),
                    admin.get("/broker-groups").findValuesAsText("strategy"));
            assertEquals(3, admin.get("/voters").size());
            Map<String, String> options = new HashMap<>();
            admin.get("/configuration")
                    .path("entries")
                    .forEach(entry ->
                            options.put(
                                    entry.path("key").asText(), entry.path("desired").asText()));
            assertEquals("", options.get("group.g1.retentionHours"), "the log holds it");
            assertEquals(Map.of("g1", "720", "later", "720"), retentionHoursByGroup(admin));
            assertEquals("2", options.get("group.g1.minInSync"));
            assertEquals(List.of("admin", "ann"), admin.get("/users").findValuesAsText("name"));
            assertEquals("permissive", admin.get("/tls").path("mode").asText());
            assertEquals(authority, admin.get("/tls").at("/authorities/0/fingerprint").asText());
            assertEquals(
                    target.get("location"),
                    admin.get("/cluster-backups").at("/schedule/location").asText());
            assertTrue(
                    Files.readString(fresh.nodes.get(3).data().resolve("nameserver-kv"))
                            .contains("space key value"));
        }
    }

    /** Groups share a row only if they took their value from the file of the same node. */
    private static Map<String, String> retentionHoursByGroup(NodeApi api) {
        Map<String, String> hours = new HashMap<>();
        for (JsonNode row : api.get("/configuration/effective").path("settings")) {
            if (row.path("key").asText().equals("broker.retention.hours")) {
                for (JsonNode group : row.path("appliesTo")) {
                    hours.put(group.asText(), row.path("value").asText());
                }
            }
        }
        return hours;
    }

    @Test
    void aPointInTimeIsReplayedFromTheBackupsAroundIt() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            NodeApi admin = cluster.admin();
            cluster.send("in the base");
            admin.put(
                    "/cluster-backups/schedule",
                    Map.of(
                            "location",
                            Files.createDirectory(directory.resolve("target")).toString(),
                            "passphrase",
                            ""));
            Restores.awaitClusterBackups(cluster, 1);
            cluster.send("replayed");
            long untilMs = System.currentTimeMillis();
            Map<String, Object> request = Map.of("untilMs", untilMs);
            assertRefused("take a backup first", () -> Restores.preview(cluster, request));

            admin.post("/broker-groups/later/create", Map.of());
            long offset = cluster.send("mistake");
            admin.post("/cluster-backups", Map.of());
            Restores.awaitClusterBackups(cluster, 2);

            JsonNode plan = Restores.start(cluster, request);
            assertEquals(
                    admin.post("/restore/backups", Map.of()).path("backups").findValuesAsText("id"),
                    List.of(plan.path("backup").asText(), plan.at("/groups/0/base").asText()));
            Restores.complete(cluster);
            assertTrue(cluster.send("new") > offset + 1);
            cluster.assertMessages("in the base", "replayed", "new");
        }
    }

    @Test
    void aRaftGroupIsRestoredOnOneNodeUnderSync() throws Exception {
        Map<String, Object> request;
        try (EmbeddedCluster lost =
                new EmbeddedCluster(
                        directory, Shape.LISTED, 3, Map.of("broker.strategy", "raft"))) {
            lost.send("kept");
            request = Restores.backUpNode(lost, directory.resolve("backup"));
        }
        try (EmbeddedCluster fresh = new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of())) {
            String notes = Restores.start(fresh, request).path("notes").toString();
            assertTrue(
                    notes.contains("from strategy raft to sync")
                            && notes.contains("minInSync=auto instead of 2"),
                    notes);
            Restores.complete(fresh);
            fresh.send("new");
            fresh.assertMessages("kept", "new");
        }
    }

    @Test
    void aMirrorsBackupAcceptsMessagesOnceBothSitesAreGone() throws Exception {
        Map<String, Object> request;
        try (EmbeddedCluster a = new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                EmbeddedCluster b = new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of())) {
            a.send("before the link");
            SiteKeys keys =
                    SiteKeys.of(new CertificateIssuer(directory).selfSigned("link", List.of(), 1));
            String nodes = "a@" + a.linkAddress() + ",b@" + b.linkAddress();
            for (EmbeddedCluster site : List.of(b, a)) {
                SiteConfigurations sites = site.nodes.getFirst().sites();
                sites.replace(
                        sites.refresh()
                                .withKeys(keys)
                                .with(
                                        Map.of(
                                                "site",
                                                site == a ? "a" : "b",
                                                "primary",
                                                "a",
                                                "nodes",
                                                nodes,
                                                "mode",
                                                "sync")));
            }
            SiteGroups mirror = b.nodes.getFirst().service(SiteGroups.class).orElseThrow();
            b.await(
                    "a synchronous link",
                    () ->
                            mirror.list()
                                    .getFirst()
                                    .status()
                                    .filter(status -> status.isSynchronous())
                                    .isPresent());
            a.send("mirrored");
            request = Restores.backUpNode(b, directory.resolve("backup"));
            assertRefused("Unpair the sites", () -> Restores.start(b, request));
        }
        try (EmbeddedCluster fresh = new EmbeddedCluster(directory, Shape.LISTED, 1, Map.of())) {
            String notes = Restores.start(fresh, request).path("notes").toString();
            assertTrue(notes.contains("A link to another site is not restored"), notes);
            Restores.complete(fresh);
            fresh.send("new");
            fresh.assertMessages("before the link", "mirrored", "new");

            try (EmbeddedCluster other =
                    new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of())) {
                String token =
                        fresh.admin()
                                .post("/dr/pair", Map.of("site", "x", "mirror", "y"))
                                .path("token")
                                .asText();
                other.admin().post("/dr/join", Map.of("token", token));
                fresh.await(
                        "mirroring",
                        () -> fresh.admin().get("/dr/progress").path("complete").asBoolean());
                fresh.send("paired again");
            }
        }
    }

    static void assertRefused(String reason, Executable request) {
        String message = assertThrows(NodeApi.Refused.class, request).getMessage();
        assertTrue(
                message.toLowerCase(Locale.ROOT).contains(reason.toLowerCase(Locale.ROOT)),
                message);
    }
}
