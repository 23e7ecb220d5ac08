package io.waystation.simulation.plugin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.embedded.EmbeddedCluster.Shape;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Rollouts while plugins fail and nodes come and go. Node 0 gets the upload and installs last. */
@Tag("full")
@Tag("cluster")
final class PluginRolloutTest extends PluginCluster {
    private static final String JAR = TestPlugin.NAME + ".jar";
    private static final String V1 = "ACTIVE 1.0.0";
    private static final String V2 = "ACTIVE 2.0.0";

    private Consumer<String> failingOn(int index) {
        return node -> {
            if (node.equals(name(index))) {
                throw new IllegalStateException("no licence file");
            }
        };
    }

    @Test
    void installsNodeByNodeAndRollsBackAFailedVersion() throws Exception {
        start(Shape.LISTED, 3);
        List<String> starts = new CopyOnWriteArrayList<>();
        byte[] first =
                TestPlugin.jar(
                        "1.0.0",
                        Map.of(),
                        node ->
                                starts.add(
                                        node
                                                + cluster.nodes.stream()
                                                        .filter(each ->
                                                                Files.exists(
                                                                        each.data()
                                                                                .resolveSibling(
                                                                                        "plugins")
                                                                                .resolve(JAR)))
                                                        .count()));
        JsonNode started = cluster.admin().upload(PLUGINS, first);
        assertRefused(
                "in progress: Installation of plugin",
                () -> cluster.admin().upload(PLUGINS, first));
        assertEquals(List.of("INSTALLED", "INSTALLED", "INSTALLED"), awaitEnd(started, "DONE"));
        assertEquals(List.of(name(1) + 1, name(2) + 2, name(0) + 3), starts);
        String sha256 =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(first));
        JsonNode entry = cluster.admin().get(PLUGINS).at("/plugins/0");
        assertEquals("CLUSTER", entry.path("source").asText());
        assertEquals("1.0.0", entry.path("version").asText());
        assertEquals(
                List.of(sha256, sha256, sha256), entry.path("nodes").findValuesAsText("sha256"));
        assertEquals(List.of(V1, V1, V1), versions());

        assertEquals(
                List.of("RESTORED", "FAILED", "UNCHANGED"),
                install(TestPlugin.jar("2.0.0", Map.of(), failingOn(2)), "ROLLED_BACK"));
        assertContains("no licence file", rollout().at("/steps/1/problem"));
        assertEquals(List.of(V1, V1, V1), versions());
        for (int i = 0; i < 3; i++) {
            assertArrayEquals(first, Files.readAllBytes(jar(i, JAR)));
        }
        cluster.await(
                "the audit record",
                () ->
                        cluster.admin()
                                .get("/audit")
                                .toString()
                                .contains("rollback after a failure"));

        install(TestPlugin.jar("2.0.0"), "DONE");
        assertEquals(List.of(V2, V2, V2), versions());
    }

    @Test
    void aRollbackRestoresWhatEachNodeHad() throws Exception {
        start(Shape.LISTED, 3);
        byte[] own = TestPlugin.jar("0.9.0");
        Files.write(jar(1, "own.jar"), own);
        awaitVersions("MISSING", "ACTIVE 0.9.0", "MISSING");

        assertEquals(
                List.of("RESTORED", "RESTORED", "FAILED"),
                install(TestPlugin.jar("1.0.0", Map.of(), failingOn(0)), "ROLLED_BACK"));
        assertEquals(List.of("MISSING", "ACTIVE 0.9.0", "MISSING"), versions());
        assertArrayEquals(own, Files.readAllBytes(jar(1, "own.jar")));

        byte[] incompatible =
                TestPlugin.jar("1.0.0", Map.of("Import-Package", "org.example.absent"), _ -> {});
        for (String route : List.of(PLUGINS, "/plugins")) {
            assertRefused(
                    "imports the package org.example.absent",
                    () -> cluster.admin().upload(route, incompatible));
        }
        assertEquals(List.of("MISSING", "ACTIVE 0.9.0", "MISSING"), versions());
    }

    @Test
    void survivesTheLossOfTheNodeThatGotTheUpload() throws Exception {
        start(Shape.LISTED, 3);
        observer = 1;
        JsonNode started = cluster.admin().upload(PLUGINS, TestPlugin.jar("1.0.0"));
        node(0).kill();
        assertEquals(List.of("INSTALLED", "INSTALLED", "DEFERRED"), awaitEnd(started, "DONE"));
        assertEquals(List.of("UNKNOWN", V1, V1), versions());

        // The node must download the jar again, because its copy is damaged.
        String sha256 = started.at("/release/sha256").asText();
        Files.writeString(jar(0, ".cluster/jars/" + sha256), "damaged");
        restart(0);
        awaitVersions(V1, V1, V1);
    }

    @Test
    void rollsBackIfANodeIsLostWhileItInstalls() throws Exception {
        start(Shape.LISTED, 3);
        install(TestPlugin.jar("1.0.0"), "DONE");
        AtomicBoolean isFirstStart = new AtomicBoolean(true);
        byte[] fatal =
                TestPlugin.jar(
                        "2.0.0",
                        Map.of(),
                        node -> {
                            if (node.equals(name(2)) && isFirstStart.getAndSet(false)) {
                                node(2).isolate();
                            }
                        });
        assertEquals(List.of("RESTORED", "FAILED", "UNCHANGED"), install(fatal, "ROLLED_BACK"));
        assertEquals(List.of(V1, V1, "UNKNOWN"), versions());
        awaitJournal(2, "trial.started");
        node(2).kill();
        awaitQuorumWithout(2);
        byte[] newer = TestPlugin.jar("3.0.0", Map.of(), failingOn(1));
        assertEquals(List.of("FAILED", "UNCHANGED", "UNCHANGED"), install(newer, "ROLLED_BACK"));

        // The catalog no longer has the rollout that this node was part of.
        assertArrayEquals(fatal, Files.readAllBytes(jar(2, JAR)));
        restart(2);
        awaitVersions(V1, V1, V1);
    }

    @Test
    void aNodeThatWasDownInstallsAndRemovesOnReturn() throws Exception {
        start(Shape.LISTED, 3);
        node(2).kill();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        Consumer<String> failsOnce =
                node -> {
                    if (isBroken.get()) {
                        failingOn(2).accept(node);
                    }
                };
        awaitQuorumWithout(2);
        assertEquals(
                List.of("INSTALLED", "INSTALLED", "DEFERRED"),
                install(TestPlugin.jar("1.0.0", Map.of(), failsOnce), "DONE"));
        restart(2);
        cluster.await(
                "the alarm",
                () -> cluster.admin().get("/alarms").toString().contains("PLUGIN_NOT_INSTALLED"));
        assertEquals(List.of(V1, V1, "MISSING"), versions());
        assertContains("no licence file", cluster.admin().get(PLUGINS).at("/plugins/0/nodes/2"));

        isBroken.set(false);
        node(2).kill();
        restart(2);
        awaitVersions(V1, V1, V1);
        awaitJournal(2, "installed.");

        node(2).kill();
        awaitQuorumWithout(2);
        cluster.admin().delete(PLUGINS + "/" + TestPlugin.NAME);
        awaitVersions("MISSING", "MISSING", "UNKNOWN");
        restart(2);
        awaitVersions();
        assertFalse(Files.exists(jar(2, JAR)));
    }

    private void awaitQuorumWithout(int lost) throws Exception {
        cluster.await(
                "a controller leader",
                () ->
                        !cluster.admin()
                                .get("/topology")
                                .at("/nodes/" + lost + "/reachable")
                                .asBoolean(true));
    }

    private void awaitJournal(int node, String text) throws Exception {
        cluster.await(
                "the journal",
                () -> Files.readString(jar(node, ".cluster/journal")).contains(text));
    }

    @Test
    void aJoiningNodeGetsThePluginAndKeepsALocalChange() throws Exception {
        start(Shape.JOINED, 1);
        install(TestPlugin.jar("1.0.0"), "DONE");
        cluster.join().watchPlugins();
        awaitVersions(V1, V1);
        awaitJournal(1, "installed.");

        cluster.admin().upload("/plugins", TestPlugin.jar("2.0.0"));
        awaitVersions("DIFFERENT 2.0.0", V1);
        // Another rollout proves that the nodes have looked at the catalog since.
        install(TestPlugin.jar("1.0.0", Map.of("Bundle-SymbolicName", "other"), _ -> {}), "DONE");
        assertEquals(List.of(V1, V1, "DIFFERENT 2.0.0", V1), versions());
    }
}
