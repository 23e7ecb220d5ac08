package io.waystation.launcher.cli.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.launcher.home.Installation;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

final class UpgradePluginsTest {
    private static final String HOME = "home/plugins";

    @TempDir Path root;
    private final ObjectNode overview = JsonNodeFactory.instance.objectNode();
    private final ArrayNode plugins = overview.putArray("plugins");
    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void installRelease() throws IOException {
        jar("lib", "org.apache.felix.framework", "Export-Package", "org.osgi.framework");
        jar("bundles/30-waystation", "spi", "Export-Package", "io.waystation.spi;version=0.2");
        jar("optional-plugins", "protocol-stomp", "Import-Package", "io.waystation.spi");
    }

    /** Writes a bundle, and returns its hash. */
    private String jar(String directory, String name, String header, String value)
            throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", name);
        manifest.getMainAttributes().putValue(header, value);
        Path file = Files.createDirectories(root.resolve(directory)).resolve(name + ".jar");
        new JarOutputStream(Files.newOutputStream(file), manifest).close();
        return UpgradePlugins.sha256(Files.readAllBytes(file));
    }

    private void report(String name, String source, String state, String sha256) {
        ArrayNode nodes =
                plugins.addObject().put("name", name).put("source", source).putArray("nodes");
        for (String node : List.of("n1", "n2")) {
            nodes.addObject().put("node", node).put("state", state).put("sha256", sha256);
        }
    }

    private List<String> refusals() {
        return new UpgradePlugins(new Installation(root), root.resolve(HOME))
                .refusals(UpgradePlugins.added(overview), warnings::add);
    }

    @Test
    void acceptsWhatTheReleaseExportsOrReplaces() throws IOException {
        String imports = "io.waystation.spi,org.osgi.framework,org.slf4j,javax.net.ssl,library";
        report("library", "NODE", "ACTIVE", jar(HOME, "library", "Export-Package", "library"));
        report("mine", "CLUSTER", "ACTIVE", jar(HOME, "mine", "Import-Package", imports));
        report("broken", "NODE", "FAILED", jar(HOME, "broken", "Import-Package", "absent"));
        report("protocol-stomp", "OPTIONAL", "ACTIVE", "1");
        report("dr-link", "SHIPPED", "ACTIVE", "2");

        assertEquals(List.of(), refusals());
        assertEquals(List.of(), warnings);
    }

    @Test
    void namesEachPluginThatWouldStopOrCannotBeChecked() throws IOException {
        String moved = "io.waystation.spi.store";
        report("mine", "CLUSTER", "ACTIVE", jar(HOME, "mine", "Import-Package", moved));
        report("protocol-stomp", "NODE", "ACTIVE", "1");
        report("elsewhere", "NODE", "ACTIVE", "2");

        assertLinesMatch(
                List.of(
                        "The plugin mine would not run .* imports the package " + moved + ",.*",
                        ".* Run 'waystation plugin install protocol-stomp' first."),
                refusals());
        assertLinesMatch(List.of("The plugin elsewhere is not checked: .* on node n1."), warnings);
    }
}
