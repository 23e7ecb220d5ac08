package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.server.DiskImage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests nodes whose {@code etc} is lost or outdated while their data is intact. */
@Tag("full")
@Tag("simulation")
final class LostSettingsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"sync,true", "sync,false", "raft,false"})
    void aMemberRefusesToRunAloneAndRejoins(String strategy, boolean hasRecord) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        Shape.LISTED,
                        3,
                        Map.of(
                                "broker.strategy",
                                strategy,
                                "broker.retention.hours",
                                "168",
                                "tls.mode",
                                "permissive"))) {
            cluster.send("unread");
            EmbeddedNode node = cluster.nodes.get(2);
            Map<String, String> settings = loseEtc(node);
            List<String> rejoin = new ArrayList<>(List.of("node", "rejoin"));
            if (!hasRecord) {
                Files.delete(node.data().resolve("node.settings"));
                standalone(settings).forEach((key, value) -> rejoin.add("-D" + key + "=" + value));
            }

            node.configure(standalone(settings));
            assertRefusal("waystation node rejoin", node);
            node.configure(without(settings, "broker.groups"));
            assertRefusal("values of broker.groups", node);
            node.configure(without(settings, "broker.strategy"));
            assertRefusal("values of broker.strategy", node);

            node.configure(Map.of());
            assertThrows(NodeApi.Refused.class, () -> node.execute("node", "rejoin"));
            assertThrows(NodeApi.Refused.class, () -> node.execute("node", "rejoin", "cut-off"));
            rejoin.add(cluster.admin().post("/invitations", Map.of()).path("invitation").asText());
            assertFalse(
                    node.execute(rejoin.toArray(String[]::new))
                            .contains(settings.get("cluster.secret")));
            cluster.start(2);

            cluster.handOverTo(node.id().value());
            cluster.send("later");
            cluster.assertMessages("unread", "later");
            assertEquals("168", settingsOf(node).get("broker.retention.hours"));
            assertFalse(
                    Files.readString(node.data().resolve("node.settings"))
                            .contains(settings.get("cluster.secret")));
        }
    }

    @Test
    void aReplicaThatRanAloneDoesNotReturnToItsGroup() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            cluster.send("unread");
            EmbeddedNode node = cluster.nodes.get(2);
            Map<String, String> settings = loseEtc(node);
            // An earlier release recorded this stage and started.
            Path state = node.data().resolve("cluster.properties");
            Files.writeString(state, Files.readString(state).replace("MEMBER", "STANDALONE"));
            try (EmbeddedNodes alone = new EmbeddedNodes(directory, Map.of())) {
                alone.create("n3", node.data().getParent(), standalone(settings), alone.network());
                alone.start("n3");
            }

            node.configure(settings);
            assertRefusal("waystation node reset --yes", node);
            node.execute("node", "reset", "--yes");
            cluster.start(2);

            cluster.handOverTo(node.id().value());
            cluster.assertMessages("unread");
        }
    }

    @Test
    void onlyACommandMakesAMemberStandalone() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of())) {
            cluster.send("kept");
            EmbeddedNode node = cluster.nodes.getFirst();
            node.stop();

            node.execute("node", "reset", "--standalone", "--yes");
            cluster.start(0);

            assertTrue(node.api().get("/node-setup").path("standalone").asBoolean());
            cluster.await(
                    "the quarantine",
                    () -> node.api().get("/quarantine").toString().contains("g1.removed-1"));
        }
    }

    @Test
    void aSiteOfOneNodeRefusesToRunWithoutItsSettings() throws Exception {
        try (EmbeddedCluster site =
                new EmbeddedCluster(
                        directory, Shape.STANDALONE, 1, Map.of("broker.retention.hours", "168"))) {
            EmbeddedNode node = site.nodes.getFirst();
            node.changeSites(old -> old.with(SiteConfiguration.SITE, "a"));
            Map<String, String> settings = loseEtc(node);

            node.configure(without(settings, "broker.retention.hours"));
            assertRefusal("paired site", node);
            node.execute("node", "rejoin");
            site.start(0);

            assertEquals(settings, settingsOf(node));
        }
    }

    @Test
    void aWeakerFileWaitsUntilItIsConfirmed() throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        Shape.JOINED,
                        1,
                        Map.of("tls.mode", "enforcing", "api.enabled", "false"))) {
            EmbeddedNode node = cluster.nodes.getFirst();
            node.configure(without(settingsOf(node), "tls.mode|api.enabled"));
            for (int start = 0; start < 2; start++) {
                node.stop();
                cluster.start(0);
                assertTrue(enforcesTls(node));
            }
            cluster.await(
                    "the alarm",
                    () ->
                            node.api()
                                    .get("/cluster/check")
                                    .toString()
                                    .contains("SECURITY_CHANGE_HELD"));

            try (ApiPort _ = new ApiPort(node)) {
                node.execute("settings", "set", "api.enabled=true");
                String confirmed = node.execute("node", "confirm-settings", node.id().value());
                assertTrue(
                        confirmed.contains("tls.mode") && !confirmed.contains("api.enabled"),
                        confirmed);
            }
            node.stop();
            cluster.start(0);

            assertFalse(enforcesTls(node));
        }
    }

    private static boolean enforcesTls(EmbeddedNode node) {
        return node.service(NodeTransport.class).orElseThrow().tls().isEnforced();
    }

    private static void assertRefusal(String expected, EmbeddedNode node) throws Exception {
        String refusal = node.start(Duration.ZERO).orElse("The node started");
        assertTrue(refusal.contains(expected), refusal);
    }

    /** Stops a node, empties its {@code etc}, and returns the settings that it had. */
    private static Map<String, String> loseEtc(EmbeddedNode node) throws Exception {
        Map<String, String> settings = settingsOf(node);
        node.stop();
        DiskImage.delete(node.data().resolveSibling("etc"));
        Files.createDirectory(node.data().resolveSibling("etc"));
        return settings;
    }

    private static Map<String, String> settingsOf(EmbeddedNode node) throws IOException {
        return SettingsFile.values(node.data().resolveSibling("etc/waystation.properties"));
    }

    private static Map<String, String> standalone(Map<String, String> settings) {
        return without(settings, "cluster.*|broker.groups|broker.strategy|nameserver.list");
    }

    private static Map<String, String> without(Map<String, String> settings, String keys) {
        Map<String, String> rest = new HashMap<>(settings);
        rest.keySet().removeIf(key -> key.matches(keys));
        return rest;
    }
}
