package io.waystation.system.drill;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.server.CommandLine;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A disaster recovery setup on this machine: two clusters (sites) of node processes, one mirroring
 * the other. Tests operate it only through the command line.
 */
public final class LocalSites implements AutoCloseable {
    private final Path directory;

    public LocalSites() throws IOException {
        directory = ServerKind.WAYSTATION.newDirectory();
    }

    /**
     * Starts both sites with {@code local-cluster start}, and returns the name server addresses
     * that the command prints.
     */
    public String start(String options) {
        String output = cluster("start --sites 2 --timeout 280 " + options);
        return output.substring(output.lastIndexOf('=') + 1).strip();
    }

    /** Runs a {@code local-cluster} command, which must succeed, and returns its output. */
    public String cluster(String command) {
        List<String> words = new ArrayList<>(List.of(("local-cluster " + command).split(" ")));
        words.addAll(List.of("--dir", directory.toString()));
        return output(CommandLine.runInProcess(words.toArray(String[]::new)));
    }

    public Path home(String node) {
        return directory.resolve(node);
    }

    /**
     * Runs a {@code waystation} command against the named node, and returns its exit code and
     * output.
     */
    public CommandLine.Outcome run(String node, String command) {
        return CommandLine.runOnNode(home(node), command.split(" "));
    }

    /**
     * Runs a {@code waystation} command against the named node, and returns its parsed JSON output.
     * The command must succeed.
     */
    public JsonNode json(String node, String command) throws IOException {
        return TestCluster.JSON.readTree(output(run(node, command + " --json --timeout 180")));
    }

    /**
     * Waits until {@code dr status} on the node reports, for every broker group, the given primary
     * site, the given link state and zero replication lag.
     */
    public void await(String node, String primary, String state) {
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> json(node, "dr status"),
                        links ->
                                !links.isEmpty()
                                        && links.valueStream()
                                                .allMatch(link ->
                                                        link.path("primary")
                                                                        .asText()
                                                                        .equals(primary)
                                                                && link.path("state")
                                                                        .asText()
                                                                        .equals(state)
                                                                && link.path("lagBytes").asLong()
                                                                        <= 0));
    }

    /**
     * Waits until a node of the primary site reports that all groups have a master and are in sync.
     */
    public void awaitStable(String node) {
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> run(node, "broker-group list --json"),
                        outcome ->
                                outcome.code() == 0
                                        && TestCluster.areStable(TestCluster.parse(outcome)));
    }

    private static String output(CommandLine.Outcome outcome) {
        if (outcome.code() != 0) {
            throw new AssertionError(outcome);
        }
        return outcome.out();
    }

    @Override
    public void close() {
        cluster("stop");
    }
}
