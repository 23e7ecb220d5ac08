package io.waystation.system.recovery;

import static io.waystation.system.drill.TestCluster.LIMIT;
import static io.waystation.system.drill.TestCluster.NAMES;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of three node processes that is built step by step with {@code setup}, {@code join} and
 * {@code cluster repair}. As a result, the first node's settings file does not list any other node.
 */
final class GrownCluster implements AutoCloseable {
    static final String GROUP = "broker-a";

    private static final String TIMEOUT = "--timeout=" + LIMIT.toSeconds();
    private static final int PORTS = 8;

    private final Path directory = ServerKind.WAYSTATION.newDirectory();
    private final Map<String, Integer> firstPorts = new HashMap<>();
    private final Map<String, Process> processes = new HashMap<>();

    /**
     * Creates the cluster, and waits until all three nodes are voters and have an in-sync replica.
     */
    void create(String strategy) throws Exception {
        for (String node : NAMES) {
            install(node);
        }
        NAMES.forEach(this::awaitReady);
        Path answers =
                Files.writeString(
                        directory.resolve("answers"), "node.id = n1\nbroker.strategy = sync\n");
        run("n1", "setup", "--file=" + answers, TIMEOUT);
        await(
                "a controller leader",
                () -> json("n1", "node", "list").findValuesAsText("leader").contains("true"));
        for (String node : List.of("n2", "n3")) {
            run(node, "join", run("n1", "node", "invite").strip(), "--name=" + node, TIMEOUT);
        }
        await("three nodes", () -> json("n1", "cluster", "topology").path("nodes").size() == 3);
        query("n1", "cluster", "repair", "--dry-run");
        run("n1", "cluster", "repair");
        if (!strategy.equals("sync")) {
            awaitHealthy();
            awaitStable("n1");
            run("n1", "config", "set", "group." + GROUP + ".strategy=" + strategy);
            await(strategy, () -> group("n1").path("strategy").asText().equals(strategy));
        }
        awaitHealthy();
    }

    /** Starts a new standalone node on unused ports, without waiting for it. */
    void install(String node, String... moreSettings) throws IOException {
        int port = FreePorts.allocate(PORTS);
        firstPorts.put(node, port);
        Files.createDirectories(home(node).resolve("etc"));
        Files.writeString(
                settings(node),
                """
                nameserver.port = %d
                hazelcast.port = %d
                transport.port = %d
                console.port = %d
                broker.port = %d
                """
                                .formatted(port, port + 1, port + 2, port + 3, port + 6)
                        + String.join("\n", moreSettings));
        start(node);
    }

    /** Starts a node without waiting for it. */
    Process start(String node, String... jvmOptions) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                                Locations.installation().resolve("bin/waystation").toString(),
                                "run",
                                "--home=" + home(node))
                        .redirectErrorStream(true)
                        .redirectOutput(home(node).resolve("output").toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 " + String.join(" ", jvmOptions));
        Process process = builder.start();
        processes.put(node, process);
        return process;
    }

    void kill(List<String> nodes) {
        List<Process> killed =
                nodes.stream().map(node -> Objects.requireNonNull(processes.remove(node))).toList();
        killed.forEach(Process::destroyForcibly);
        killed.forEach(process -> process.onExit().join());
    }

    /** Assigns new ports to the given nodes, and replaces the old ports in their settings files. */
    void move(List<String> nodes) throws IOException {
        for (String moved : nodes) {
            int before = firstPort(moved);
            int after = FreePorts.allocate(PORTS);
            firstPorts.put(moved, after);
            for (String node : nodes) {
                String text = Files.readString(settings(node));
                for (int i = 0; i < PORTS; i++) {
                    text = text.replaceAll("\\b" + (before + i) + "\\b", "" + (after + i));
                }
                Files.writeString(settings(node), text);
            }
        }
    }

    /** Copies the home directory of a stopped node, and assigns new ports to the copy. */
    void copy(String node, String copy) throws Exception {
        Process cp =
                new ProcessBuilder("cp", "-a", home(node).toString(), home(copy).toString())
                        .start();
        assertEquals(0, cp.waitFor());
        firstPorts.put(copy, firstPort(node));
        move(List.of(copy));
    }

    Path home(String node) {
        return directory.resolve(node);
    }

    Path settings(String node) {
        return home(node).resolve("etc/waystation.properties");
    }

    /** Returns the node's output since its last start. */
    String output(String node) throws IOException {
        return Files.readString(home(node).resolve("output"));
    }

    String nameServer(String node) {
        return "127.0.0.1:" + firstPort(node);
    }

    String transportAddress(String node) {
        return "127.0.0.1:" + (firstPort(node) + 2);
    }

    private int firstPort(String node) {
        return Objects.requireNonNull(firstPorts.get(node));
    }

    String nameServers() {
        return NAMES.stream().map(this::nameServer).collect(Collectors.joining(";"));
    }

    Waystation connect() {
        return Waystation.connect(ClientOptions.of(nameServers()));
    }

    Outcome attempt(String node, String... command) {
        return CommandLine.runOnNode(home(node), command);
    }

    String run(String node, String... command) {
        Outcome outcome = attempt(node, command);
        assertEquals(0, outcome.code(), outcome::toString);
        return outcome.out();
    }

    /** Polls a read-only command until it succeeds, and returns its output. */
    String query(String node, String... command) {
        return Awaitility.await(String.join(" ", command))
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> attempt(node, command), outcome -> outcome.code() == 0)
                .out();
    }

    JsonNode group(String node) throws IOException {
        return json(node, "broker-group", "list").path(0);
    }

    private JsonNode json(String node, String... command) throws IOException {
        return TestCluster.JSON.readTree(
                query(
                        node,
                        Stream.concat(Stream.of(command), Stream.of("--json"))
                                .toArray(String[]::new)));
    }

    /** Returns the report of {@code cluster check}, whether or not the check passes. */
    String check(String node) {
        return attempt(node, "cluster", "check").out();
    }

    void awaitReady(String node) {
        await(node + " is ready", () -> output(node).contains("READY node="));
    }

    void awaitInSync() {
        NAMES.forEach(this::awaitReady);
        await("three replicas in sync", () -> group("n2").path("inSync").size() == 3);
    }

    /**
     * Waits until the given node reports that the broker group has a master and that every member
     * is eligible to take over as master.
     */
    void awaitStable(String node) {
        await("a stable group", () -> TestCluster.areStable(json(node, "broker-group", "list")));
    }

    void awaitHealthy() {
        awaitInSync();
        query("n2", "cluster", "check");
    }

    static void await(String description, Callable<Boolean> condition) {
        Awaitility.await(description)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(250))
                .until(condition);
    }

    @Override
    public void close() {
        kill(List.copyOf(processes.keySet()));
    }
}
