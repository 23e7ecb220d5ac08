package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.server.Locations;
import io.waystation.system.server.PackagedTree;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Judges plugins by the exports of a real node and of a real installation. */
@Tag("full")
@Tag("upgrade")
final class IncompatiblePluginTest {
    private static final String PLUGINS = "/cluster-plugins";
    private static final String REASON = "io.waystation.internal.file, which is internal";
    private static final String[] DRY_RUN = {"cluster", "upgrade", "--dry-run", "--allow-downtime"};
    private static final Path SAMPLE =
            Locations.root().resolve("plugins/sample-strategy/target/sample-strategy-1.0.0.jar");

    @Test
    void isRefusedAtItsInstallationAndBeforeAnUpgrade() throws Exception {
        Path directory = ServerKind.WAYSTATION.newDirectory();
        Path tree = directory.resolve("waystation");
        PackagedTree.install(Locations.installation(), tree, "1.0");
        try (Deployment nodes = new Deployment(new Release(tree), "single", 1, directory);
                ConsoleApi api = nodes.api()) {
            nodes.start();
            api.createUsers();
            String obstacles =
                    api.upload(PLUGINS + "/preview", plugin()).path("obstacles").toString();
            assertTrue(obstacles.contains(REASON), obstacles);

            api.upload(PLUGINS, Files.readAllBytes(SAMPLE));
            Path copy = directory.resolve(Deployment.FIRST).resolve("plugins/mine.jar");
            Files.write(copy, plugin());
            awaitActive(api, "mine", "sample-strategy");
            PackagedTree.install(Locations.installation(), tree, "2.0");
            var refused = nodes.attempt(Deployment.FIRST, DRY_RUN);
            assertEquals(1, refused.code(), refused::toString);
            assertTrue(refused.err().contains(REASON), refused::toString);

            Files.delete(copy);
            awaitActive(api, "sample-strategy");
            var accepted = nodes.attempt(Deployment.FIRST, DRY_RUN);
            assertEquals(0, accepted.code(), accepted::toString);
            assertFalse(accepted.err().contains("not checked"), accepted::toString);
        }
    }

    private static void awaitActive(ConsoleApi api, String... names) {
        Deployment.eventually()
                .untilAsserted(() -> {
                    JsonNode overview = api.get(PLUGINS);
                    assertEquals("DONE", overview.at("/rollout/state").asText());
                    assertEquals(
                            List.of(names),
                            overview.path("plugins")
                                    .valueStream()
                                    .filter(plugin ->
                                            !plugin.path("source").asText().equals("SHIPPED"))
                                    .filter(plugin ->
                                            plugin.at("/nodes/0/state").asText().equals("ACTIVE"))
                                    .map(plugin -> plugin.path("name").asText())
                                    .toList());
                });
    }

    private static byte[] plugin() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-ManifestVersion", "2");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", "mine");
        manifest.getMainAttributes().putValue("Import-Package", "io.waystation.internal.file");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new JarOutputStream(bytes, manifest).close();
        return bytes.toByteArray();
    }
}
