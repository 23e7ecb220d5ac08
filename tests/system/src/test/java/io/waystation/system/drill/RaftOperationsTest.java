package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.server.CommandLine.Outcome;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tests planned operations on a {@code raft} group under load from Waystation's client. No send may
 * fail, and no message may be lost or reordered.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "commands of the node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("cluster")
final class RaftOperationsTest {
    private static final String GROUP = ThreeNodes.GROUP;

    private final ThreeNodes nodes = new ThreeNodes("raft", Map.of());

    @BeforeAll
    void start() {
        nodes.start();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void theMastersReplicaIsRemovedAndAddedAgainUnderLoadWithoutAFailedSend() throws Exception {
        String removed = nodes.master();
        String console = other(removed);
        Path groups = nodes.home(removed).resolve("data/groups");
        try (PlannedLoad load = new PlannedLoad(nodes.cluster().nameServers(), "removed")) {
            load.awaitMore();
            awaitMember(false, removed, console);
            nodes.await(
                    removed + " keeps its data aside",
                    () -> Files.isDirectory(groups.resolve(GROUP + ".removed-1")));
            load.awaitMore();
            awaitMember(true, removed, console);
            assertTrue(Files.exists(groups.resolve(GROUP)), "the replica was created again");
            awaitInSync(console);
            load.awaitMore();
            load.check();
        }
    }

    /** Adds or removes the node's replica, and retries until that succeeds. */
    private void awaitMember(boolean isWanted, String node, String console) throws Exception {
        String command = isWanted ? "add-replica" : "remove-replica";
        nodes.await(
                command + " " + node,
                () -> {
                    Outcome unused = nodes.tell(console, "broker-group", command, GROUP, node);
                    return names(group(console), "members").contains(node) == isWanted;
                });
    }

    private void awaitInSync(String console) throws Exception {
        nodes.await(
                "all replicas are in sync",
                () -> names(group(console), "inSync").size() == ThreeNodes.NAMES.size());
    }

    private JsonNode group(String console) throws Exception {
        return nodes.ask(console, "broker-group", "list").get(0);
    }

    private static List<String> names(JsonNode group, String field) {
        List<String> names = new ArrayList<>();
        group.path(field).forEach(name -> names.add(name.asText()));
        return names;
    }

    private static String other(String than) {
        return ThreeNodes.NAMES.stream().filter(node -> !node.equals(than)).findFirst().get();
    }
}
