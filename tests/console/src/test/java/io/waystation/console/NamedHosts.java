package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.Namespaces;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.Tunnel;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs test nodes on their default ports, each in its own network namespace and with its own host
 * name. Only their consoles are exposed to the browser. Use it within {@link #runInOwnNetwork}.
 */
final class NamedHosts implements AutoCloseable {
    private static final String HOSTS_FILE = "jdk.net.hosts.file";

    private final Path hostsFile = Path.of(System.getProperty(HOSTS_FILE));
    private final Namespaces network;
    private final Map<String, Process> processes = new HashMap<>();
    private final Map<String, Tunnel> tunnels = new HashMap<>();

    NamedHosts(List<String> nodes) throws IOException {
        network = new Namespaces(nodes);
        Files.write(
                hostsFile,
                Stream.concat(
                                Stream.of(
                                        "127.0.0.1 localhost "
                                                + Files.readString(
                                                                Path.of(
                                                                        "/proc/sys/kernel/hostname"))
                                                        .strip()),
                                nodes.stream()
                                        .map(node -> network.host(node) + " " + hostName(node)))
                        .toList());
    }

    /**
     * Runs the {@code main} method of a class in a JVM that has its own network namespace and hosts
     * file, and fails unless it succeeds.
     */
    static void runInOwnNetwork(Class<?> main) throws IOException, InterruptedException {
        Browser.assumeInstalled();
        Prerequisites.require(
                CommandLine.supportsNetworkNamespace(), "network namespaces are not available");
        Path directory = ServerKind.WAYSTATION.newDirectory();
        Path output = directory.resolve("scenario.out");
        Process scenario =
                new ProcessBuilder(
                                "unshare",
                                "--map-root-user",
                                "--net",
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-Dbrowser.timeoutS=" + Long.getLong("browser.timeoutS", 180),
                                "-D" + HOSTS_FILE + "=" + directory.resolve("hosts"),
                                "-cp",
                                System.getProperty("java.class.path"),
                                main.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertEquals(0, scenario.waitFor(), Files.readString(output));
        } finally {
            scenario.descendants().forEach(ProcessHandle::destroyForcibly);
            scenario.destroyForcibly();
        }
    }

    static String hostName(String node) {
        return node + ".mq.test";
    }

    static String nameServer(String node) {
        return hostName(node) + ":9876";
    }

    /** Opens a tunnel to a node, whose console then stays on loopback when it starts. */
    Tunnel tunnelTo(String node) throws IOException {
        Tunnel tunnel =
                new Tunnel(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        network.commandPrefix(node),
                        () -> "127.0.0.1",
                        8180);
        tunnels.put(node, tunnel);
        return tunnel;
    }

    String consoleUrl(String node) {
        return tunnels.containsKey(node)
                ? tunnels.get(node).url()
                : "http://" + network.host(node) + ":8180";
    }

    /** Returns an address of this JVM's namespace that all nodes can reach. */
    String ownAddress() {
        return network.routerHost();
    }

    Path home(String node) {
        return hostsFile.resolveSibling(node);
    }

    /** Starts nodes and waits until they are ready. */
    void start(List<String> nodes) throws IOException {
        for (String node : nodes) {
            List<String> command = new ArrayList<>(network.commandPrefix(node));
            command.addAll(
                    List.of(
                            Locations.installation().resolve("bin/waystation").toString(),
                            "run",
                            "--home=" + Files.createDirectories(home(node))));
            if (!tunnels.containsKey(node)) {
                command.addAll(
                        List.of(
                                "-Dconsole.address=" + network.host(node),
                                "-Dconsole.insecure=true"));
            }
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(output(node).toFile());
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            // Disable the optimizing JIT compiler. The nodes are short-lived, so it would only cost
            // CPU time.
            builder.environment()
                    .put(
                            "JAVA_TOOL_OPTIONS",
                            "-XX:TieredStopAtLevel=1 -D" + HOSTS_FILE + "=" + hostsFile);
            processes.put(node, builder.start());
        }
        for (String node : nodes) {
            Awaitility.await(node + " is ready")
                    .atMost(TestCluster.LIMIT)
                    .failFast(() -> !processes.get(node).isAlive())
                    .until(() -> Files.readString(output(node)).contains("READY "));
        }
    }

    void stop(List<String> nodes) {
        nodes.forEach(node -> processes.get(node).destroy());
        nodes.forEach(node -> processes.remove(node).onExit().join());
    }

    /** Ends nodes without a shutdown, as a power failure does. */
    void kill(List<String> nodes) {
        List<ProcessHandle> all =
                nodes.stream()
                        .map(processes::remove)
                        .flatMap(node ->
                                Stream.concat(Stream.of(node.toHandle()), node.descendants()))
                        .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(process -> process.onExit().join());
    }

    /** Waits until the JSON output of a command on a node meets a condition. */
    void await(String node, String command, Predicate<JsonNode> condition) {
        Awaitility.await(command)
                .atMost(TestCluster.LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    Outcome outcome = run(node, command);
                    assertTrue(
                            outcome.code() == 0
                                    && condition.test(TestCluster.JSON.readTree(outcome.out())),
                            outcome::toString);
                });
    }

    /** Runs a command in this JVM, or on the node's machine if its console is on loopback. */
    private Outcome run(String node, String command) throws IOException, InterruptedException {
        String[] arguments =
                Stream.concat(
                                Stream.of(command.split(" ")),
                                Stream.of("--json", "--home=" + home(node)))
                        .toArray(String[]::new);
        return tunnels.containsKey(node)
                ? CommandLine.run(network.commandPrefix(node), Map.of(), "", arguments)
                : CommandLine.runInProcess(arguments);
    }

    private Path output(String node) {
        return hostsFile.resolveSibling(node + ".out");
    }

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
        network.close();
    }
}
