package io.waystation.console;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.drill.ThreeNodes;
import io.waystation.system.server.CommandLine.Outcome;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Three installed nodes in two zones, strategy sync; commands are given to the first. */
final class ConsoleCluster implements AutoCloseable {

    static final List<String> NODES = ThreeNodes.NAMES;
    static final Duration LIMIT = ThreeNodes.LIMIT;
    private static final String FIRST = NODES.getFirst();
    private static final String ENDPOINT = "role.console = ";

    private static final Map<String, String> SETTINGS =
            Map.of("zone.networks", "east@10.1.0.0/16,west@10.2.0.0/16,office@10.3.0.0/16");

    private final ThreeNodes nodes;

    private ConsoleCluster(int groups) {
        nodes = new ThreeNodes(groups, "sync", SETTINGS);
    }

    /**
     * Returns when all replicas are in sync.
     *
     * @param groups that there are: g1, g2 and so on
     */
    static ConsoleCluster start(int groups) throws IOException {
        ConsoleCluster cluster = new ConsoleCluster(groups);
        for (String node : NODES) {
            Files.writeString(
                    cluster.home(node).resolve("etc/waystation.properties"),
                    "node.zone = " + (node.equals(FIRST) ? "west" : "east") + "\n",
                    StandardOpenOption.APPEND);
        }
        cluster.nodes.start();
        return cluster;
    }

    LocalCluster nodes() {
        return nodes.cluster();
    }

    String group() {
        return ThreeNodes.GROUP;
    }

    /** Where the first node's console is. */
    String url() throws IOException {
        return url(FIRST);
    }

    /** Where a node's console is, as the node itself says. */
    String url(String node) throws IOException {
        return Files.readAllLines(home(node).resolve("data/node.state")).stream()
                .filter(line -> line.startsWith(ENDPOINT))
                .map(line -> line.substring(ENDPOINT.length()))
                .findFirst()
                .orElseThrow();
    }

    Path home(String node) {
        return nodes.home(node);
    }

    List<Path> homes() {
        return NODES.stream().map(this::home).toList();
    }

    /** One that takes messages. */
    String master() {
        nodes().awaitMasters(LIMIT);
        return nodes.master();
    }

    /** What the first node answers to a command. */
    JsonNode ask(String... command) {
        return nodes.ask(FIRST, command);
    }

    /** What a node answers. */
    JsonNode askAt(String node, String... command) {
        return nodes.ask(node, command);
    }

    /** Of what a command lists, the line with this value. */
    JsonNode row(String field, String value, String... command) {
        for (JsonNode row : ask(command)) {
            if (row.path(field).asText().equals(value)) {
                return row;
            }
        }
        throw new AssertionError("no " + value + " in " + List.of(command));
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        nodes.await(what, condition);
    }

    /** Gives the first node a command. */
    Outcome tell(String... command) {
        return nodes.tell(FIRST, command);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
