package io.waystation.simulation.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The command line and the API on a standalone node. */
@Tag("full")
@Tag("cluster")
final class PluginCommandsTest extends PluginCluster {

    private String run(String... command) throws IOException {
        return node(0).execute(command).replaceAll(" +", " ");
    }

    private String file(byte[] content) throws IOException {
        Path file = directory.resolve("upload.jar");
        return Files.write(file, content).toString();
    }

    @Test
    void installsListsAndRemovesAPlugin() throws Exception {
        start(Shape.STANDALONE, 1);
        try (ApiPort port = new ApiPort(node(0))) {
            String jar = file(TestPlugin.jar("1.0.0"));
            assertRefused("requires the role", () -> run("plugin", "install", jar));
            assertRefused(
                    "requires the role",
                    () -> node(0).api().upload(PLUGINS, Files.readAllBytes(Path.of(jar))));
            port.signInAsAdministrator();
            assertContains(
                    "test-plugin 1.0.0 " + name(0), run("plugin", "install", jar, "--dry-run"));
            assertTrue(rollout().isNull());

            assertContains(name(0) + " INSTALLED", run("plugin", "install", jar));
            assertContains(
                    "test-plugin CLUSTER " + name(0) + " ACTIVE 1.0.0 hold", run("plugin", "list"));

            String broken =
                    file(TestPlugin.jar("2.0.0", Map.of("Import-Package", "absent"), _ -> {}));
            assertRefused("imports the package absent", () -> run("plugin", "install", broken));
            assertRefused(
                    "imports the package absent",
                    () -> run("plugin", "install", broken, "--dry-run"));
            assertEquals("1.0.0", rollout().at("/release/version").asText());
            Map<String, String> exported = Map.of("Import-Package", "org.osgi.framework");
            run("plugin", "install", file(TestPlugin.jar("2.0.0", exported, _ -> {})), "--dry-run");
            assertRefused("is not a JAR", () -> run("plugin", "install", file(new byte[0])));
            assertRefused(
                    "not a readable file", () -> run("plugin", "install", directory.toString()));
            assertEquals(List.of("ACTIVE 1.0.0"), versions());

            String path = PLUGINS + "/" + TestPlugin.NAME;
            cluster.admin().post(path + "/stop", Map.of("nodes", name(0)));
            assertEquals(List.of("STOPPED 1.0.0"), versions());
            assertRefused(
                    "There is no node x",
                    () -> cluster.admin().post(path + "/start", Map.of("nodes", "x")));
            cluster.admin().post(path + "/start", Map.of("nodes", name(0)));
            assertEquals(List.of("ACTIVE 1.0.0"), versions());

            assertRefused("There is no plugin other", () -> run("plugin", "remove", "other"));
            run("plugin", "remove", TestPlugin.NAME);
            awaitVersions();
        }
    }

    @Test
    void refusesToReplaceABundleOfTheInstallation() throws Exception {
        start(Shape.STANDALONE, 1);
        byte[] jar =
                TestPlugin.jar(
                        "9.0.0",
                        Map.of("Bundle-SymbolicName", "org.apache.felix.framework"),
                        _ -> {});
        assertRefused("is part of the installation", () -> cluster.admin().upload(PLUGINS, jar));
        assertTrue(rollout().isNull());
    }
}
