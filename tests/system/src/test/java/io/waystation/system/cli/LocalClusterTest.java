package io.waystation.system.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.ServerKind;

import jdk.jfr.consumer.RecordingFile;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests the {@code local-cluster} commands, which run a cluster on one machine. */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a command of the node")
@Tag("full")
@Tag("cluster")
final class LocalClusterTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private Path directory = Path.of("");

    @BeforeEach
    void createDirectory() throws Exception {
        directory = ServerKind.WAYSTATION.newDirectory();
    }

    @AfterEach
    void stop() throws Exception {
        cluster("stop");
    }

    @Test
    void oneNodeAcceptsSends() throws Exception {
        Outcome started = start("start", "--nodes", "1");
        assertEquals(0, started.code(), started::err);
        String ready = started.out().lines().toList().getLast();

        Outcome sent = send(ready.substring(ready.indexOf('=') + 1), "m");

        assertEquals(0, sent.code(), sent::err);
    }

    @Test
    void nodesAreStartedKilledFrozenAndStopped() throws Exception {
        Outcome started =
                start("start", "--nodes", "2", "--strategy", "single", "-D", "store.flush=async");
        assertEquals(0, started.code(), started::err);
        String ready = started.out().lines().toList().getLast();
        assertTrue(
                ready.matches("READY nameservers=127\\.0\\.0\\.1:\\d+;127\\.0\\.0\\.1:\\d+"),
                ready);
        String nameServers = ready.substring(ready.indexOf('=') + 1);
        assertEquals(0, send(nameServers, "before").code());
        JsonNode status = awaitBothMasters();
        checkStatus(status);
        checkProfile(status.at("/nodes/0/pid").asText());

        assertEquals(0, cluster("kill", "n2").code());
        assertEquals(0, cluster("pause", "n1").code());
        JsonNode afterFaults = status();
        assertEquals("paused", afterFaults.at("/nodes/0/state").asText());
        assertEquals("ended", afterFaults.at("/nodes/1/state").asText());
        assertEquals("down", afterFaults.at("/nodes/1/replicas/0/role").asText());
        Outcome again = cluster("kill", "n2");
        assertEquals(1, again.code());
        assertEquals("waystation: Node n2 is not running", again.err().strip());
        assertEquals(1, cluster("kill", "n9").code());
        assertEquals(2, cluster("start", "--nodes", "3").code(), "the cluster already exists");

        assertEquals(0, cluster("resume", "n1").code());
        assertEquals(0, start("restart", "n2").code());
        assertEquals(0, start("start").code(), "running nodes are not restarted");
        checkStatus(awaitBothMasters());
        assertEquals(0, send(nameServers, "after").code());

        assertEquals(0, cluster("stop").code());
        status().get("nodes").forEach(node -> assertEquals("ended", node.get("state").asText()));
        Outcome nowhere =
                CommandLine.run("", "local-cluster", "stop", "--dir", directory + "/nowhere");
        assertEquals(1, nowhere.code());
        assertTrue(nowhere.err().contains("No cluster in"), nowhere::err);
    }

    @Test
    void anAddedNodeWithoutAConsoleIsReportedAsStartedAndListed() throws Exception {
        Outcome started =
                start(
                        "start",
                        "--nodes=1",
                        "--groups=1",
                        "--strategy=sync",
                        "-Dbroker.minInSync=1",
                        "-Dnode.roles=nameserver,broker");
        assertEquals(0, started.code(), started::err);

        Outcome added = start("add");

        assertTrue(added.out().startsWith("n2: has started"), added::toString);
        String row = cluster("status").out().lines().toList().getLast();
        assertTrue(row.matches("n2\\s+running\\s+\\d+\\s+\\S+(\\s+-){4}\\s.*"), row);
    }

    private void checkStatus(JsonNode status) {
        assertEquals(2, status.get("nodes").size());
        for (JsonNode node : status.get("nodes")) {
            assertEquals("running", node.get("state").asText());
            assertTrue(ProcessHandle.of(node.get("pid").asLong()).orElseThrow().isAlive());
            assertFalse(node.get("nameserver").asText().isEmpty());
            JsonNode replica = node.at("/replicas/0");
            assertEquals("master", replica.get("role").asText());
            assertEquals(node.get("node"), replica.get("node"));
            assertEquals(node.get("node"), replica.at("/inSync/0"));
            assertTrue(replica.get("term").asLong() > 0);
            assertTrue(replica.get("committed").isIntegralNumber());
            assertTrue(replica.get("broker").asText().startsWith("127.0.0.1:"));
        }
    }

    /**
     * Asserts that Java Flight Recorder can sample the node's threads. The JVM suspends threads for
     * sampling with a signal that SOFAJRaft also installs a handler for, so the node must configure
     * the JVM to use a different signal.
     */
    private void checkProfile(String pid) throws Exception {
        Path file = directory.resolve("profile.jfr");
        diagnose(pid, "JFR.start", "name=profile", "settings=profile");
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> {
                    diagnose(pid, "JFR.dump", "name=profile", "filename=" + file);
                    return RecordingFile.readAllEvents(file).stream()
                            .map(event -> event.getEventType().getName())
                            .anyMatch("jdk.ExecutionSample"::equals);
                });
        diagnose(pid, "JFR.stop", "name=profile");
    }

    private static void diagnose(String pid, String... command) throws Exception {
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString());
        line.add(pid);
        line.addAll(List.of(command));
        Process process =
                new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertEquals(0, process.waitFor(), () -> "jcmd " + String.join(" ", command));
    }

    private static Outcome send(String nameServers, String body) throws Exception {
        return CommandLine.run(
                "", "send", "T", body, "--nameserver", nameServers, "--timeout", "60");
    }

    /**
     * Polls the status until both nodes report a master. A single status request can time out on a
     * slow node.
     */
    private JsonNode awaitBothMasters() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .until(
                        this::status,
                        status ->
                                status.findValuesAsText("role")
                                        .equals(List.of("master", "master")));
    }

    private JsonNode status() throws Exception {
        Outcome outcome = cluster("status", "--json");
        assertEquals(0, outcome.code(), outcome::err);
        return new ObjectMapper().readTree(outcome.out());
    }

    /**
     * Runs a command that waits for nodes to become ready, with a longer timeout than its default.
     */
    private Outcome start(String command, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--timeout", "300"));
        arguments.addAll(List.of(more));
        return cluster(command, arguments.toArray(String[]::new));
    }

    private Outcome cluster(String command, String... more) throws Exception {
        List<String> arguments =
                new ArrayList<>(List.of("local-cluster", command, "--dir", directory.toString()));
        arguments.addAll(List.of(more));
        return CommandLine.run("", arguments.toArray(String[]::new));
    }
}
