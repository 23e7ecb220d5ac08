package io.waystation.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Tests adding, replacing and removing jars in {@code plugins/} of a running node. */
class PluginTest {

    private final Path directory;

    PluginTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void aPluginIsAddedReplacedAndRemovedWhileTheNodeRuns() throws IOException {
        InstalledTree tree = InstalledTree.in(directory, List.of());
        Path home = directory.resolve("home");
        Path trace = directory.resolve("trace.txt");
        plugin("shipped", "1.0.0", trace).writeTo(tree.plugins());
        try (NodeProcess node = NodeProcess.inJvm(tree, home)) {
            node.awaitReady();
            node.await("the shipped plugin", () -> lines(trace).contains("+shipped 1.0.0"));

            plugin("mine", "1.0.0", trace).writeTo(home.resolve("plugins"));
            node.await("the new plugin", () -> lines(trace).contains("+mine 1.0.0"));

            plugin("mine", "2.0.0", trace).writeTo(home.resolve("plugins"));
            node.await("the next version", () -> lines(trace).contains("+mine 2.0.0"));

            Files.delete(home.resolve("plugins/mine.jar"));
            node.await("the end of the plugin", () -> lines(trace).contains("-mine 2.0.0"));

            assertEquals(0, node.terminate().exitCode());
        }
        assertEquals(
                List.of(
                        "+shipped 1.0.0",
                        "+mine 1.0.0",
                        "-mine 1.0.0",
                        "+mine 2.0.0",
                        "-mine 2.0.0",
                        "-shipped 1.0.0"),
                lines(trace));
    }

    @Test
    @Tag("full")
    @Tag("node")
    void logsThatUnknownStrategyAwaitsItsPlugin() throws IOException {
        Path shipped = Files.createDirectory(directory.resolve("shipped"));
        InstalledTree tree =
                InstalledTree.in(
                        directory,
                        List.of(
                                SampleBundle.named("sample.broker", "1.0.0")
                                        .header("Waystation-Role", "broker")
                                        .writeTo(shipped)));
        try (NodeProcess node =
                NodeProcess.start(
                        tree,
                        directory.resolve("home"),
                        "run",
                        "-Dbroker.port=0",
                        "-Dbroker.strategy=mine")) {
            node.awaitLog("broker.strategy 'mine' is not shipped with Waystation");
            assertEquals(0, node.terminate().exitCode());
        }
    }

    @Test
    void preloadsClassesOfBuiltInBundlesAndToleratesFailures() throws IOException {
        Path shipped = Files.createDirectory(directory.resolve("shipped"));
        String source =
                """
                package sample;
                final class Slow {
                    static { System.out.println("preloaded by " + Thread.currentThread().getName()); }
                }
                """;
        InstalledTree tree =
                InstalledTree.in(
                        directory,
                        List.of(
                                SampleBundle.named("sample.broken", "1.0.0")
                                        .header("Waystation-Preload", "sample.Missing")
                                        .writeTo(shipped),
                                SampleBundle.named("sample.slow", "1.0.0")
                                        .header("Waystation-Preload", "sample.Slow")
                                        .java("sample.Slow", source)
                                        .writeTo(shipped)));
        try (NodeProcess node = NodeProcess.inJvm(tree, directory.resolve("home"))) {
            node.awaitReady();
            node.awaitLog("Failed to preload bundle sample.broken");
            node.await("the second class", () -> node.out().contains("preloaded by preload"));
            assertEquals(0, node.terminate().exitCode());
        }
    }

    @Test
    void builtInBundleIsOverriddenWhileReplacementIsInPlugins() throws IOException {
        Path trace = directory.resolve("trace.txt");
        String store = "waystation-store-lmdb";
        Path shipped = Files.createDirectory(directory.resolve("shipped"));
        InstalledTree tree =
                InstalledTree.in(
                        directory,
                        List.of(
                                plugin(store, "1.0.0", trace).writeTo(shipped),
                                plugin("waystation-spi", "1.0.0", trace).writeTo(shipped)));
        Path home = directory.resolve("home");
        Path plugins = home.resolve("plugins");
        try (NodeProcess node = NodeProcess.inJvm(tree, home)) {
            node.awaitReady();
            plugin(store, "2.0.0", trace).writeTo(plugins);
            node.await("the next store", () -> lines(trace).contains("+" + store + " 2.0.0"));
            plugin("waystation-spi", "2.0.0", trace).writeTo(plugins);
            node.awaitLog("waystation-spi cannot be replaced while the node runs");
            assertEquals(0, node.terminate().exitCode());
        }
        try (NodeProcess node = NodeProcess.inJvm(tree, home)) {
            node.awaitReady();
            SampleBundle.named(store, "3.0.0")
                    .header("Import-Package", "org.nowhere")
                    .writeTo(plugins);
            node.awaitLog("failed to start; reverted to the installed bundle");
            plugin(store, "4.0.0", trace).writeTo(plugins);
            node.await("the mended store", () -> lines(trace).contains("+" + store + " 4.0.0"));
            Files.delete(plugins.resolve(store + ".jar"));
            node.await(
                    "the installation's own again",
                    () -> lines(trace).getLast().equals("+" + store + " 1.0.0"));
            assertEquals(0, node.terminate().exitCode());
        }
        assertEquals(
                List.of("+1.0.0", "-1.0.0", "+2.0.0", "-2.0.0").stream()
                        .map(each -> each.charAt(0) + store + " " + each.substring(1))
                        .toList(),
                lines(trace).stream().filter(line -> line.contains(store)).limit(4).toList());
        List<String> second =
                lines(trace).stream().filter(line -> line.contains(store)).skip(4).toList();
        assertEquals("+" + store + " 2.0.0", second.getFirst(), "from the start");
        assertEquals("-" + store + " 1.0.0", second.getLast(), "the installation's own again");
    }

    @Test
    void copiesFromAnEarlierReleaseAreIgnored() throws IOException {
        Path trace = directory.resolve("trace.txt");
        String store = "waystation-store-lmdb";
        InstalledTree tree =
                InstalledTree.in(
                        directory, List.of(plugin(store, "1.0.0", trace).writeTo(directory)));
        plugin("shipped", "1.0.0", trace).writeTo(tree.plugins());
        Path plugins = Files.createDirectories(directory.resolve("home/plugins"));
        plugin(store, "0.1.0.SNAPSHOT", trace).writeTo(plugins);
        Files.move(
                plugin("shipped", "0.1.0.SNAPSHOT", trace).writeTo(plugins),
                plugins.resolve("copy.jar"));
        plugin("mine", "0.1.0", trace).writeTo(plugins);
        Path optional = Files.createDirectory(tree.plugins().resolveSibling("optional-plugins"));
        plugin("optional", "2.0.0.SNAPSHOT", trace).writeTo(optional);
        plugin("optional", "1.2.0", trace).writeTo(plugins);
        try (NodeProcess node = NodeProcess.inJvm(tree, directory.resolve("home"))) {
            Set<String> expected = Set.of("+" + store + " 1.0.0", "+shipped 1.0.0", "+mine 0.1.0");
            node.await(
                    "both directories",
                    () -> lines(trace).containsAll(List.of("+shipped 1.0.0", "+mine 0.1.0")));
            assertEquals(expected, Set.copyOf(lines(trace)));
            node.awaitLog("optional.jar is ignored: it is from an earlier release");
            node.awaitLog("copy.jar is ignored: the node uses the shipped in");
            node.awaitLog("0.1.0.SNAPSHOT is older than the installed 1.0.0");
        }
    }

    @Test
    void brokenReplacementDoesNotPreventStartup() throws IOException {
        Path trace = directory.resolve("trace.txt");
        String store = "waystation-store-lmdb";
        Path shipped = Files.createDirectory(directory.resolve("shipped"));
        InstalledTree tree =
                InstalledTree.in(
                        directory, List.of(plugin(store, "1.0.0", trace).writeTo(shipped)));
        SampleBundle.named(store, "2.0.0")
                .header("Import-Package", "org.nowhere")
                .writeTo(tree.plugins());
        try (NodeProcess node = NodeProcess.inJvm(tree, directory.resolve("home"))) {
            node.awaitReady();
            node.awaitLog("failed to start; reverted to the installed bundle");
            assertEquals(List.of("+" + store + " 1.0.0"), lines(trace));
        }
    }

    @Test
    void brokenPluginIsLoggedAndIsolated() throws IOException {
        InstalledTree tree = InstalledTree.in(directory, List.of());
        Path home = directory.resolve("home");
        Path trace = directory.resolve("trace.txt");
        try (NodeProcess node = NodeProcess.inJvm(tree, home)) {
            node.awaitReady();
            Path plugins = home.resolve("plugins");

            Files.writeString(plugins.resolve("not-a-jar.jar"), "this is not a jar");
            node.awaitLog("not-a-jar.jar is not a plugin");
            SampleBundle.named("plain", "1.0.0").without("Bundle-SymbolicName").writeTo(plugins);
            node.awaitLog(
                    "plain.jar is not a plugin and is ignored: its manifest has no"
                            + " Bundle-SymbolicName");
            SampleBundle.named("lonely", "1.0.0")
                    .header("Import-Package", "org.nowhere")
                    .writeTo(plugins);
            node.awaitLog("lonely.jar");
            SampleBundle.named("thrower", "1.0.0")
                    .activator("throw new IllegalStateException(\"thrown on purpose\");", "")
                    .writeTo(plugins);
            node.awaitLog("thrown on purpose");

            plugin("good", "1.0.0", trace).writeTo(plugins);
            node.await("the good plugin", () -> lines(trace).contains("+good 1.0.0"));
            assertTrue(node.isAlive());
            assertEquals(0, node.terminate().exitCode());
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void hangingPluginDoesNotBlockReadiness() throws IOException {
        InstalledTree tree = InstalledTree.in(directory, List.of(SampleRole.writeTo(directory)));
        Path home = directory.resolve("home");
        Path trace = directory.resolve("trace.txt");
        SampleBundle.named("sleeper", "1.0.0")
                .activator(
                        "java.nio.file.Files.writeString(java.nio.file.Path.of(\""
                                + trace
                                + "\"), \"asleep\"); Thread.sleep(Long.MAX_VALUE);",
                        "")
                .writeTo(tree.plugins());
        try (NodeProcess node = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            assertTrue(node.awaitReady().contains("nameserver="));
            node.await("the plugin's start", () -> lines(trace).contains("asleep"));
            assertTrue(node.isAlive());
            assertFalse(node.out().contains("asleep"));
        }
    }

    @Test
    void pluginReceivesItsCurrentSettingsOnInstall() throws IOException {
        InstalledTree tree = InstalledTree.in(directory, List.of());
        Path home = directory.resolve("home");
        SampleBundle plugin =
                SampleBundle.named("mine", "1.0.0")
                        .header("Import-Package", "org.osgi.framework, org.osgi.service.cm")
                        .activator(
"""
var type = org.osgi.service.cm.ConfigurationAdmin.class;
var values = context.getService(context.getServiceReference(type))
        .getConfiguration("io.waystation.plugin.mine", "?").getProperties();
System.out.println(values.get("plugin.mine.a") + " " + values.get("plugin.mine.b")
        + " " + values.get("plugin.absent.c"));
""",
                                "");
        try (NodeProcess node =
                NodeProcess.inJvm(tree, home, "plugin.mine.a=1", "plugin.absent.c=3")) {
            node.awaitReady();
            Files.writeString(home.resolve("etc/waystation.properties"), "plugin.mine.b = 5s");
            plugin.writeTo(home.resolve("plugins"));
            node.await("the plugin's settings", () -> node.out().contains("1 5s null"));
        }
    }

    /** Returns a plugin that appends a line to {@code trace} when it starts and when it stops. */
    private static SampleBundle plugin(String name, String version, Path trace) {
        return SampleBundle.named(name, version)
                .activator(line("+", name, version, trace), line("-", name, version, trace));
    }

    private static String line(String sign, String name, String version, Path trace) {
        return "java.nio.file.Files.writeString(java.nio.file.Path.of(\""
                + trace
                + "\"), \""
                + sign
                + name
                + " "
                + version
                + "\\n"
                + "\", java.nio.file.StandardOpenOption.CREATE,"
                + " java.nio.file.StandardOpenOption.APPEND);";
    }

    private static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
