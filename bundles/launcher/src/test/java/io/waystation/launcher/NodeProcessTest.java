package io.waystation.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests nodes that {@code bin/waystation} starts as separate processes, and the steps of their
 * start in this JVM.
 */
class NodeProcessTest {

    private final Path home;
    private final InstalledTree tree;

    NodeProcessTest(@TempDir Path directory) throws IOException {
        home = directory.resolve("a home");
        tree = InstalledTree.in(directory, List.of(SampleRole.writeTo(directory)));
    }

    @Test
    void createsHomeAndPrintsEndpoints() throws IOException {
        try (NodeProcess node = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            String ready = node.awaitReady();

            assertTrue(ready.matches("READY node=node-1 nameserver=127\\.0\\.0\\.1:\\d+"), ready);
            int port = Integer.parseInt(ready.substring(ready.lastIndexOf(':') + 1));
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            for (String created :
                    List.of(
                            "etc/waystation.properties",
                            "etc/logback.xml",
                            "etc/jvm.options",
                            "data",
                            "plugins")) {
                assertTrue(Files.exists(home.resolve(created)), created);
            }
            assertEquals(
                    PosixFilePermissions.fromString("rwx------"),
                    Files.getPosixFilePermissions(home.resolve("data")));
            assertEquals("", node.err());

            assertEquals(0, node.terminate().exitCode(), node::err);
            assertThrows(
                    IOException.class, () -> new Socket(InetAddress.getLoopbackAddress(), port));
            assertTrue(node.log().contains("Stopped"), node::log);
            assertFalse(Files.exists(home.resolve("data/node.state")));
            assertEquals(1, node.out().lines().count(), "one line on standard output");
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void refusesASecondStartOnTheSameHomeEvenWithoutItsStateFile() throws IOException {
        try (NodeProcess node = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            node.awaitReady();

            NodeProcess second = NodeProcess.run(tree, home, "run", "-D", "nameserver.port=0");
            assertEquals(3, second.exitCode());
            assertTrue(
                    second.err()
                            .contains("already running on " + home + " (pid " + node.pid() + ")"),
                    second::err);
            assertEquals(3, NodeProcess.run(tree, home, "start").exitCode());

            Files.delete(home.resolve("data/node.state"));
            NodeProcess third = NodeProcess.run(tree, home, "run", "-D", "nameserver.port=0");
            assertEquals(3, third.exitCode());
            assertTrue(third.err().contains("already running"), third::err);
            assertTrue(node.isAlive());
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void virtualThreadsThatWaitForAClassInitializerDoNotStopTheOthers() throws IOException {
        try (NodeProcess node =
                NodeProcess.start(
                        tree, home, "run", "-D", "nameserver.port=0", "-D", "node.id=pins")) {
            assertTrue(node.awaitReady().startsWith("READY node=pins "));
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void startsAgainAfterAKill() throws Exception {
        try (NodeProcess killed = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            killed.awaitReady();
            killed.close();
            assertEquals(137, killed.exitCode());
        }
        assertTrue(Files.exists(home.resolve("data/node.state")));
        NodeProcess status = NodeProcess.run(tree, home, "status", "--json");
        assertEquals(1, status.exitCode());
        assertTrue(status.out().contains("\"running\":false"), status::out);
        try (NodeProcess again = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            again.awaitReady();
            assertEquals(0, again.terminate().exitCode());
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void lowersPriorityOfOnlyTheOptimizingCompiler() throws IOException {
        ProcessBuilder run = tree.command("run", "--home", home.toString(), "-Dnameserver.port=0");
        // Other tests run without the optimizing compiler.
        run.environment().remove("WAYSTATION_JVM_OPTIONS");
        try (NodeProcess node =
                NodeProcess.of(run, Path.of(System.getProperty("java.home")), home)) {
            node.awaitReady();
            node.await("nice compilers", () -> Set.of(10).equals(niceValues(node, "C2 Compiler")));
            assertTrue(niceValues(node, "C1 Compiler").contains(0));
            assertEquals(Set.of(0), niceValues(node, "java"));
        }
    }

    /**
     * Returns the nice values of the threads whose name contains {@code name}. Linux truncates
     * thread names to 15 characters.
     */
    private static Set<Integer> niceValues(NodeProcess node, String name) {
        Set<Integer> values = new HashSet<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                String state = state(thread);
                int nameEnd = state.lastIndexOf(')');
                if (nameEnd > 0 && state.substring(0, nameEnd).contains(name)) {
                    // According to proc(5), the nice value is field 19 of the stat file. The fields
                    // after the thread name start at field 3, so it has index 16 here.
                    values.add(Integer.parseInt(state.substring(nameEnd + 2).split(" ", -1)[16]));
                }
            }
            return values;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String state(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"));
        } catch (IOException threadExited) {
            return "";
        }
    }

    @Test
    void waitsForSlowRoleBeforeReady() throws IOException {
        try (NodeProcess node =
                NodeProcess.inJvm(tree, home, "nameserver.port=0", "node.id=late")) {
            String ready = node.awaitReady();
            assertTrue(ready.contains(" nameserver=127.0.0.1:"), ready);
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void reloadsLoggingConfigurationAtRunTime() throws IOException {
        Path etc = Files.createDirectories(home.resolve("etc"));
        String installed = Files.readString(tree.root().resolve("etc/logback.xml"));
        String watched = installed.replace("60 seconds", "1 seconds");
        assertNotEquals(installed, watched);
        Files.writeString(etc.resolve("logback.xml"), watched);
        try (NodeProcess node = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            node.awaitReady();
            // Replace the file atomically so that Logback never reads a partial file.
            Path next =
                    Files.writeString(
                            etc.resolve("next.xml"),
                            watched.replace("/waystation.log", "/second.log"));
            Files.move(next, etc.resolve("logback.xml"), StandardCopyOption.ATOMIC_MOVE);

            Path second = home.resolve("log/second.log");
            node.await("the new log file", () -> Files.exists(second));
            assertEquals(0, node.terminate().exitCode());
            assertTrue(Files.readString(second).contains("Stopped"));
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void aRestartAlsoRevertsFailingEditsByHand() throws IOException {
        Path file = home.resolve("etc/waystation.properties");
        SampleBundle.named("sample.restart", "1.0.0")
                .activator(
                        """
                        if (new java.io.File("%s").createNewFile()) {
                            java.nio.file.Files.writeString(java.nio.file.Path.of("%s"), "node.id = fails");
                            service(context, NodeControl.class).restart();
                        }
                        """
                                .formatted(home.resolveSibling("asked"), file),
                        "")
                .writeTo(tree.plugins());
        Path refused = home.resolve("etc/waystation.properties.refused");
        try (NodeProcess node = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            node.await("the fallback", () -> Files.exists(refused) || !node.isAlive());
            node.await("a second READY", () -> node.out().lines().count() > 1 || !node.isAlive());
            assertEquals(0, node.terminate().exitCode(), node::err);
        }
        assertTrue(Files.readString(refused).endsWith("node.id = fails\n"));
        assertEquals(
                Files.readString(tree.root().resolve("etc/waystation.properties")),
                Files.readString(file));
    }

    /**
     * A bundle writes settings that make startup fail, and then restarts the node. The node must
     * revert to its previous settings and start again.
     */
    @Test
    void restartsInSameProcessAndRevertsFailingSettings() throws IOException {
        SampleBundle.named("sample.restart", "1.0.0")
                .activator(
                        """
                        if (new java.io.File("%s").createNewFile()) {
                            service(context, HomeSettings.class)
                                    .apply(java.util.Map.of("node.id", "fails", "node.zone", "east"));
                            service(context, NodeControl.class).restart();
                        }
                        """
                                .formatted(home.resolveSibling("asked")),
                        "")
                .writeTo(tree.plugins());
        int port = FreePorts.allocate(1);
        try (NodeProcess node =
                NodeProcess.start(tree, home, "run", "-D", "nameserver.port=" + port)) {
            node.await("a second READY", () -> node.out().lines().count() > 1 || !node.isAlive());
            String ready = "READY node=node-1 nameserver=127.0.0.1:" + port;
            assertEquals(List.of(ready, ready), node.out().lines().toList(), node::err);
            assertEquals(
                    3,
                    NodeProcess.run(tree, home, "run").exitCode(),
                    "the home stays locked during the restart");
            assertEquals(0, node.terminate().exitCode(), node::err);
        }
        String refused = Files.readString(home.resolve("etc/waystation.properties.refused"));
        assertTrue(refused.startsWith("# "), refused);
        assertTrue(refused.contains("the sample's disk is full"), refused);
        assertTrue(refused.contains("#node.id = node-1\nnode.id = fails\n"), refused);
        assertEquals(
                Files.readString(tree.root().resolve("etc/waystation.properties")),
                Files.readString(home.resolve("etc/waystation.properties")));
    }

    @Test
    void startsInTheBackgroundShowsItsStatusAndStops() throws IOException {
        NodeProcess start =
                NodeProcess.run(
                        tree,
                        home,
                        "start",
                        "--timeout=170",
                        "-D",
                        "nameserver.port=0",
                        "-D",
                        "node.id=back");
        try {
            assertEquals(0, start.exitCode(), start::err);
            assertTrue(start.out().startsWith("READY node=back nameserver=127.0.0.1:"), start::out);

            NodeProcess table = NodeProcess.run(tree, home, "status");
            assertEquals(0, table.exitCode());
            assertTrue(
                    table.out()
                            .matches("(?s)state +ready\n.*node +back\n.*nameserver +127.0.0.1:.*"),
                    table::out);
            NodeProcess json = NodeProcess.run(tree, home, "status", "--json");
            assertTrue(
                    json.out()
                            .matches(
                                    "\\{\"running\":true,\"state\":\"ready\",\"node\":\"back\",\"pid\":\\d+,.*}\n"),
                    json::out);
        } finally {
            NodeProcess stop = NodeProcess.run(tree, home, "stop", "--timeout=170");
            assertEquals(0, stop.exitCode(), stop::err);
        }
        assertEquals(1, NodeProcess.run(tree, home, "status").exitCode());
        NodeProcess nothing = NodeProcess.run(tree, home, "stop");
        assertEquals(0, nothing.exitCode());
        assertTrue(nothing.out().contains("No node is running in"), nothing::out);
    }

    @Test
    @Tag("full")
    @Tag("node")
    void namesFileAndLineOfABadSetting() throws IOException {
        Files.createDirectories(home.resolve("etc"));
        Path file =
                Files.writeString(
                        home.resolve("etc/waystation.properties"), "\n# mine\nbrokr.port = 1\n");

        NodeProcess run = NodeProcess.run(tree, home, "run", "-Dstore.flush=maybe");
        assertEquals(2, run.exitCode());
        assertEquals(
                List.of(
                        "waystation: "
                                + file
                                + ":3: unknown setting 'brokr.port', did you mean broker.port?",
                        "waystation: -D store.flush=maybe: store.flush must be one of sync, async,"
                                + " not 'maybe'"),
                run.err().lines().toList());

        NodeProcess start = NodeProcess.run(tree, home, "start");
        assertEquals(2, start.exitCode());
        assertTrue(start.err().contains(file + ":3: unknown setting"), start::err);
        assertEquals(2, NodeProcess.run(tree, home, "run", "--nonsense").exitCode());
    }

    @Test
    void reportsPortInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String setting = "nameserver.port=" + taken.getLocalPort();
            NodeProcess run = NodeProcess.inJvm(tree, home, setting);

            assertEquals(1, run.exitCode());
            assertTrue(
                    run.err()
                            .contains(
                                    "nameserver.port "
                                            + taken.getLocalPort()
                                            + " cannot be opened on 127.0.0.1"),
                    run::err);
            assertEquals("", run.out());
        }
    }

    @Test
    void refusesABrokerWithoutANameServer(@TempDir Path other) throws IOException {
        Path broker =
                SampleBundle.named("sample.broker", "1.0.0")
                        .header("Waystation-Role", "broker")
                        .writeTo(other);
        NodeProcess run =
                NodeProcess.inJvm(
                        InstalledTree.in(other, List.of(broker)),
                        home,
                        "node.roles=broker,console");

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("the broker role requires the nameserver role"), run::err);
    }

    @Test
    void reportsWhyRoleFailedToStart() throws IOException {
        NodeProcess run = NodeProcess.inJvm(tree, home, "nameserver.port=0", "node.id=fails");

        assertEquals(1, run.exitCode());
        assertTrue(
                run.err().contains("sample.Role failed to start: the sample's disk is full"),
                run::err);
        assertEquals(1, run.err().lines().count(), run::err);
        assertTrue(run.log().contains("at sample.Role."), run::log);
        assertEquals("", run.out());
    }

    @Test
    void runsNoRoleThatIsNotConfigured() throws IOException {
        try (NodeProcess node = NodeProcess.inJvm(tree, home, "node.roles=broker,console")) {
            assertEquals("READY node=node-1", node.awaitReady());
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void overridesAClassPathInTheJvmOptions() throws IOException {
        Files.createDirectories(home.resolve("etc"));
        Files.writeString(
                home.resolve("etc/jvm.options"),
                Files.readString(tree.root().resolve("etc/jvm.options"))
                        + "-Djava.class.path=other.jar\n");
        try (NodeProcess node = NodeProcess.start(tree, home, "run", "-D", "nameserver.port=0")) {
            assertTrue(node.awaitReady().startsWith("READY node=node-1"), node::err);
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void reportsBundleThatHangsDuringShutdown() throws IOException {
        try (NodeProcess node =
                NodeProcess.start(
                        tree, home, "run", "-D", "nameserver.port=0", "-D", "node.id=hangs")) {
            node.awaitReady();

            assertEquals(1, node.terminate().exitCode());
            assertTrue(node.err().contains("timed out after 20 s"), node::err);
            assertTrue(node.err().contains("bundle sample.role"), node::err);
            assertTrue(node.err().contains("sample.Role.stop"), node::err);
        }
    }

    @Test
    void failsOnUnresolvableBuiltInBundle() throws IOException {
        Path ours = tree.root().resolve("bundles/30-waystation");
        SampleBundle.named("sample.incomplete", "1.0.0")
                .header("Import-Package", "org.nowhere")
                .writeTo(ours);
        NodeProcess run = NodeProcess.inJvm(tree, home, "nameserver.port=0");

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("Bundle sample.incomplete failed to start"), run::err);
        assertTrue(run.err().contains("org.nowhere"), run::err);
    }
}
