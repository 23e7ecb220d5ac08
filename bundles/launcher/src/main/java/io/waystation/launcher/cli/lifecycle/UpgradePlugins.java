package io.waystation.launcher.cli.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.cluster.PluginCompatibility;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.osgi.ReleaseBundles;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks the plugins that operators have added against the release of this command, because the
 * nodes still run the release before it (docs/design/plugins.md#compatibility).
 *
 * @param directory the local node's plugin directory
 */
record UpgradePlugins(Installation installation, Path directory) {

    /** A jar that a node has loaded. */
    record Loaded(String name, String sha256, String node) {}

    /** Returns the working jars of a {@code /cluster-plugins} response that no release brings. */
    static List<Loaded> added(JsonNode overview) {
        List<Loaded> added = new ArrayList<>();
        for (JsonNode plugin : overview.path("plugins")) {
            String name = plugin.path("name").asText();
            for (JsonNode on : plugin.path("nodes")) {
                String sha256 = on.path("sha256").asText();
                if (plugin.path("source").asText().matches("CLUSTER|NODE")
                        && on.path("state").asText().matches("ACTIVE|DIFFERENT|STOPPED")
                        && added.stream().noneMatch(each -> each.sha256.equals(sha256))) {
                    added.add(new Loaded(name, sha256, on.path("node").asText()));
                }
            }
        }
        return added;
    }

    /**
     * Returns a refusal for each jar that would not run after the upgrade.
     *
     * @param warning receives a line for each jar that this machine cannot read
     */
    List<String> refusals(List<Loaded> plugins, Consumer<String> warning) {
        PluginCompatibility release =
                new PluginCompatibility(ReleaseBundles.exports(installation, directory));
        List<String> refusals = new ArrayList<>();
        for (Loaded plugin : plugins) {
            try {
                refusal(release, plugin).ifPresent(refusals::add);
            } catch (IOException e) {
                warning.accept(
                        "The plugin %s is not checked: %s. Run 'waystation cluster upgrade --dry-run' on node %s."
                                .formatted(plugin.name, e.getMessage(), plugin.node));
            }
        }
        return refusals;
    }

    private Optional<String> refusal(PluginCompatibility release, Loaded plugin)
            throws IOException {
        if (ReleaseBundles.isOptional(installation, plugin.name)) {
            return Optional.of(
                    "Node %s runs a copy of the optional plugin %s, which the new release would ignore. Run 'waystation plugin install %2$s' first."
                            .formatted(plugin.node, plugin.name));
        }
        List<Text> problems = release.problems(read(plugin.sha256), false);
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The plugin %s would not run on the new release. %s. Replace or remove the plugin first."
                                .formatted(plugin.name, Text.join(". ", problems)));
    }

    private byte[] read(String sha256) throws IOException {
        for (Path jar : ReleaseBundles.jars(directory)) {
            byte[] content = Files.readAllBytes(jar);
            if (sha256(content).equals(sha256)) {
                return content;
            }
        }
        throw new IOException("its jar is not in " + directory);
    }

    static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
