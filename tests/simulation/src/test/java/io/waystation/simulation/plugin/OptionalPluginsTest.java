package io.waystation.simulation.plugin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.DocumentType;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.management.cluster.plugin.rollout.NodePlugins;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.management.cluster.plugin.rollout.SharedJars;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.restore.Restores;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Installs and removes an optional plugin on nodes that fail and return. */
@Tag("full")
@Tag("migration")
final class OptionalPluginsTest extends PluginCluster {
    private static final String NAME = "migration-jms";
    private static final String OPTIONAL = "/optional-plugins/" + NAME;
    private static final String INSTALLED = PLUGINS + "/" + NAME;
    private static final String ACTIVE = "ACTIVE 0.0.0";

    @Test
    void aNodeThatWasDownFollowsTheInstallationAndTheRemoval() throws Exception {
        startAtLatestLevel(Shape.JOINED, 3);
        stopLastNode();
        cluster.admin().put(OPTIONAL, Map.of());
        assertEquals(List.of(ACTIVE, ACTIVE, "UNKNOWN"), versions());
        byte[] jar = new byte[600_000];
        new Random(1).nextBytes(jar);
        String sha256 = jars(0).put(jar);
        assertArrayEquals(jar, Files.readAllBytes(copy(1, sha256)));

        restart(2);
        awaitVersions(ACTIVE, ACTIVE, ACTIVE);
        assertArrayEquals(jar, Files.readAllBytes(jars(2).fetch(sha256)));

        stopLastNode();
        cluster.admin().delete(INSTALLED);
        assertEquals(List.of(), versions());
        assertFalse(Files.exists(copy(1, sha256)));
        assertTrue(Files.exists(copy(2, sha256)));
        restart(2);
        cluster.await("the deletion of the jar", () -> Files.notExists(copy(2, sha256)));
        assertEquals(List.of(), plugins(2).installed().list());
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "LISTED"})
    void aRestoreInstallsAPluginThatWasRemovedSinceTheBackup(Shape shape) throws Exception {
        startAtLatestLevel(shape, 1);
        cluster.admin().put(OPTIONAL, Map.of());
        Map<String, Object> request =
                new HashMap<>(Restores.backUpNode(cluster, directory.resolve("backup")));
        request.put("keepAccounts", false);
        cluster.admin().delete(INSTALLED);

        assertContains("installs the optional plugin " + NAME, Restores.start(cluster, request));
        Restores.complete(cluster);
        awaitVersions(ACTIVE);

        // A node that imports the backup late does not undo a removal since the restore.
        Path pending = node(0).data().resolve(BackupAttachments.PENDING);
        cluster.await("the import", () -> Files.notExists(pending));
        cluster.admin().delete(INSTALLED);
        node(0).stop();
        Files.copy(directory.resolve("backup").resolve(BackupAttachments.IN_BACKUP), pending);
        restart(0);
        cluster.await("the late import", () -> Files.notExists(pending));
        assertFalse(cluster.admin().get(OPTIONAL).path("installed").asBoolean(true));
    }

    @Test
    void reportsWhyThePluginDoesNotRun() throws Exception {
        startAtLatestLevel(Shape.STANDALONE, 1);
        assertRefused("requires the role", () -> node(0).api().put(OPTIONAL, Map.of()));
        assertRefused("waystation plugin install " + NAME, () -> node(0).api().get("/bridges"));
        byte[] upload = TestPlugin.jar("1.0.0", Map.of("Bundle-SymbolicName", NAME), _ -> {});
        assertRefused("without an upload", () -> cluster.admin().upload(PLUGINS, upload));

        Path jar = node(0).data().resolveSibling("optional-plugins/waystation-" + NAME + ".jar");
        Path moved = Files.move(jar, directory.resolve("moved"));
        try (ApiPort port = new ApiPort(node(0))) {
            port.signInAsAdministrator();
            assertRefused(
                    "There is no plugin other",
                    () -> node(0).execute("plugin", "install", "other"));
            node(0).execute("plugin", "install", NAME, "--dry-run");
            assertEquals(List.of(), versions());
            assertRefused("has no jar of", () -> node(0).execute("plugin", "install", NAME));
            assertContains("has no jar of", node(0).execute("plugin", "list"));
            assertContains("has no jar of", plugins(0).alarms());

            Files.move(moved, jar);
            node(0).execute("plugin", "install", NAME);
        }
        assertEquals(List.of(ACTIVE), versions());
        assertEquals(List.of(), plugins(0).alarms());
        assertRefused("no such route", () -> node(0).api().get("/bridge-unknown"));

        cluster.admin().post(INSTALLED + "/stop", Map.of("nodes", name(0)));
        assertContains("it was stopped", plugins(0).alarms());
        assertRefused("stopped or has failed", () -> node(0).api().get("/bridges"));
        keepsTheStateOfAStoppedPlugin();
    }

    private void keepsTheStateOfAStoppedPlugin() {
        String key = DocumentType.BRIDGES.key();
        KeyValueCache store = node(0).service(NodeMetadata.class).orElseThrow().store();
        store.change(_ -> Map.of(key, "a password"));
        assertRefused("stopped or has failed", () -> cluster.admin().delete(INSTALLED));
        assertEquals("a password", store.current().values().get(key));
        assertFalse(store.view().stored().values().get(key).contains("a password"));
    }

    private void startAtLatestLevel(Shape shape, int count) throws Exception {
        start(shape, count);
        cluster.await("the feature level", () -> cluster.admin().get(OPTIONAL).isObject());
    }

    private void stopLastNode() throws Exception {
        node(2).stop();
        NodeCalls calls = node(0).service(NodeCalls.class).orElseThrow();
        cluster.await("the disconnection", () -> !calls.isReachable(name(2)));
    }

    private NodePlugins plugins(int index) {
        return node(index).service(NodePlugins.class).orElseThrow();
    }

    private SharedJars jars(int index) {
        return plugins(index).jarsOf(OptionalPlugin.MIGRATION_JMS);
    }

    private Path copy(int index, String sha256) {
        return jar(index, ".cluster/" + NAME + "/" + sha256);
    }
}
