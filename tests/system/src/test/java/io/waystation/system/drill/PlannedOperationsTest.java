package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.CommandLine.Outcome;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tests planned operations on a healthy cluster of three nodes with one {@code sync} group, under
 * load from Waystation's client. No send may fail, and no message may be lost or reordered.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "commands of the node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("cluster")
final class PlannedOperationsTest {
    private static final String GROUP = ThreeNodes.GROUP;
    private static final String STRATEGY = "group.g1.strategy";
    private static final int POLL_MS = (int) TimeUnit.HOURS.toMillis(1);

    private final ThreeNodes nodes = new ThreeNodes("sync", Map.of());

    /** The node that receives the commands. */
    private String console = "n1";

    /** The node that the last preview selected. */
    private String candidate = "";

    @BeforeAll
    void start() {
        nodes.start();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void mastershipIsHandedOverUnderLoadWithoutAFailedSend() throws Exception {
        try (PlannedLoad load = load("handed-over")) {
            for (int i = 0; i < 3; i++) {
                load.awaitMore();
                nodes.await("a hand-over is possible", this::isHandOverPossible);
                String to = candidate;
                // The hand-over is retried until it succeeds.
                nodes.await(
                        to + " is master",
                        () -> {
                            Outcome unused = waystation("broker-group", "hand-over", GROUP, to);
                            return group().path("master").asText().equals(to);
                        });
                awaitInSync();
            }
            load.awaitMore();
            String master = master();
            nodes.await(
                    master + " has handed over",
                    () -> {
                        Outcome unused = waystation("node", "hand-over", master);
                        return !group().path("master").asText().equals(master);
                    });
            awaitInSync();
            load.awaitMore();
            load.check();
        }
    }

    /**
     * RocketMQ clients normally refresh routes every 30 s. These refresh once an hour, so they keep
     * the old master's address.
     */
    @ParameterizedTest
    @EnumSource(ClientVersion.class)
    void clientsWithAStaleRouteKeepSendingAfterAHandOver(ClientVersion version) throws Exception {
        String topic = "known-" + version.name();
        try (RocketClient client = version.connect(nodes.cluster().nameServers())) {
            Producer producer = client.producer(ProducerOptions.of(topic).pollMs(POLL_MS));
            nodes.await("the topic is there", () -> isSent(producer, topic));
            String before = group().path("master").asText();
            nodes.await(
                    before + " has handed over",
                    () -> {
                        Outcome unused = waystation("node", "hand-over", before);
                        return !group().path("master").asText().equals(before);
                    });
            nodes.await("sends resume", () -> isSent(producer, topic));
        }
    }

    private static boolean isSent(Producer producer, String topic) {
        try {
            return producer.send(Outgoing.of(topic, "body")).offset() >= 0;
        } catch (ClientFailure e) {
            return false;
        }
    }

    /** Returns whether the preview allows a hand-over from the current master. */
    private boolean isHandOverPossible() throws Exception {
        String from = group().path("master").asText();
        if (from.isEmpty()) {
            return false;
        }
        candidate = other(from);
        Outcome outcome =
                waystation("broker-group", "hand-over", GROUP, candidate, "--dry-run", "--json");
        if (outcome.code() != 0) {
            return false;
        }
        JsonNode preview = ThreeNodes.JSON.readTree(outcome.out()).get(0);
        return preview.path("from").asText().equals(from)
                && preview.path("obstacle").asText().isEmpty();
    }

    @Test
    void aDrainedNodeIsNoMasterThroughRestartsUnderLoadWithoutAFailedSend() throws Exception {
        awaitInSync();
        nodes.await("a master can be drained", this::isDrainPossible);
        String drained = candidate;
        String second = other(drained);
        String third = other(drained, second);
        console = third;
        try (PlannedLoad load = load("drained")) {
            load.awaitMore();
            awaitDrained(true, drained);
            String before = awaitOtherMaster("", drained);
            nodes.cluster().restart(drained, ThreeNodes.LIMIT);
            nodes.await(drained + " is back", () -> group().path("inSync").size() == 3);
            nodes.await(
                    before + " has handed over",
                    () -> {
                        Outcome unused = waystation("node", "hand-over", before);
                        return !group().path("master").asText().equals(before);
                    });
            assertNotEquals(drained, awaitOtherMaster(""));
            awaitDrained(true, second);
            refused("no other replica of group g1 could be master", "node", "drain", third);
            awaitDrained(false, second);
            awaitDrained(false, drained);
            load.awaitMore();
            load.check();
        }
        awaitInSync();
    }

    /** Returns whether the preview allows draining the current master. */
    private boolean isDrainPossible() throws Exception {
        candidate = group().path("master").asText();
        Outcome outcome = waystation("node", "drain", candidate, "--dry-run", "--json");
        if (outcome.code() != 0) {
            return false;
        }
        JsonNode planned = ThreeNodes.JSON.readTree(outcome.out());
        return planned.size() == 1 && planned.get(0).path("from").asText().equals(candidate);
    }

    private String awaitOtherMaster(String... than) throws Exception {
        nodes.await(
                "another master than " + List.of(than),
                () -> {
                    candidate = group().path("master").asText();
                    return !List.of(than).contains(candidate);
                });
        return candidate;
    }

    /** Drains or undrains the node, and retries until that succeeds. */
    private void awaitDrained(boolean isWanted, String node) throws Exception {
        nodes.await(
                node + (isWanted ? " is drained" : " is no longer drained"),
                () -> {
                    Outcome unused = waystation("node", isWanted ? "drain" : "undrain", node);
                    for (JsonNode each : ask("node", "list")) {
                        if (each.path("id").asText().equals(node)) {
                            return each.path("drained").asBoolean() == isWanted;
                        }
                    }
                    return false;
                });
    }

    @Test
    void aReplicaIsRemovedAndAnotherAddedUnderLoadWithoutAFailedSend() throws Exception {
        awaitInSync();
        String removed = awaitOtherMaster("");
        String second = other(removed);
        console = second;
        try (PlannedLoad load = load("removed")) {
            load.awaitMore();
            awaitMember(false, removed);
            assertFalse(names(group(), "inSync").contains(removed), "it has left the set");
            nodes.await(
                    "a second one cannot be removed",
                    () ->
                            ask("broker-group", "remove-replica", GROUP, second, "--dry-run")
                                    .get(0)
                                    .path("obstacle")
                                    .asText()
                                    .contains("writes require minInSync=2"));
            Path groups = nodes.home(removed).resolve("data/groups");
            nodes.await(
                    removed + " keeps its data aside",
                    () -> Files.isDirectory(groups.resolve(GROUP + ".removed-1")));
            assertFalse(Files.exists(groups.resolve(GROUP)), "nothing is left in its place");
            load.awaitMore();
            awaitMember(true, removed);
            awaitInSync();
            assertTrue(Files.exists(groups.resolve(GROUP)), "the replica was created again");
            load.awaitMore();
            load.check();
        }
    }

    /** Adds or removes the node's replica, and retries until that succeeds. */
    private void awaitMember(boolean isWanted, String node) throws Exception {
        nodes.await(
                node + (isWanted ? " is a member" : " is no member"),
                () -> {
                    String command = isWanted ? "add-replica" : "remove-replica";
                    Outcome unused = waystation("broker-group", command, GROUP, node);
                    return names(group(), "members").contains(node) == isWanted;
                });
    }

    @Test
    void theStrategyIsChangedUnderLoadWithoutAFailedSend() throws Exception {
        awaitInSync();
        try (PlannedLoad load = load("another-strategy")) {
            for (String strategy : List.of("async", "raft", "sync")) {
                load.awaitMore();
                awaitStrategy(strategy);
                load.awaitMore();
            }
            load.check();
        }
    }

    /** Sets the strategy, and retries until every replica has applied it. */
    private void awaitStrategy(String wanted) throws Exception {
        nodes.await(
                "every replica goes by " + wanted,
                () -> {
                    Outcome unused = waystation("config", "set", STRATEGY + "=" + wanted);
                    for (JsonNode entry : ask("config", "show").path("entries")) {
                        if (entry.path("key").asText().equals(STRATEGY)) {
                            JsonNode actual = entry.path("actual");
                            return ThreeNodes.NAMES.stream()
                                    .allMatch(node -> actual.path(node).asText().equals(wanted));
                        }
                    }
                    return false;
                });
        assertEquals(wanted, group().path("strategy").asText());
    }

    @Test
    void nodesAreRestartedOneAfterTheOtherUnderLoadWithoutAFailedSend() throws Exception {
        try (PlannedLoad load = load("restarted")) {
            load.awaitMore();
            String before = group().path("term").asText();
            // The restart is repeated if no master had time to hand over.
            nodes.await(
                    "a master hands over before it stops",
                    () -> {
                        nodes.restartRolling();
                        return handedOverAtStop();
                    });
            assertFalse(group().path("term").asText().equals(before), "a master was restarted");
            load.awaitMore();
            load.check();
        }
    }

    private boolean handedOverAtStop() throws IOException {
        for (String node : ThreeNodes.NAMES) {
            Path log = nodes.home(node).resolve("log/waystation.log");
            if (Files.readString(log).contains("Group g1 was handed over")) {
                return true;
            }
        }
        return false;
    }

    @Test
    void anIneligibleHandOverIsRefusedWithTheReason() throws Exception {
        awaitInSync();
        String master = master();
        console = master;
        handOverIsRefused(master + " is master of g1 already", GROUP, master);
        handOverIsRefused("n9 cannot become master of g1: it has no replica", GROUP, "n9");
        handOverIsRefused("There is no broker group g9", "g9", master);
        String killed = other(master);
        nodes.cluster().kill(killed);
        nodes.await(killed + " has left the in-sync set", () -> group().path("inSync").size() == 2);
        handOverIsRefused(killed + " cannot become master of g1: it is not in sync", GROUP, killed);
        nodes.cluster().restart(killed, ThreeNodes.LIMIT);
        awaitInSync();
    }

    private void handOverIsRefused(String why, String group, String node) throws Exception {
        refused(why, "broker-group", "hand-over", group, node);
    }

    /** Repeats a command until it is refused with the given reason. */
    private void refused(String why, String... command) throws Exception {
        nodes.await(
                "refused: " + why,
                () -> {
                    Outcome outcome = waystation(command);
                    return outcome.code() == 1 && outcome.err().contains(why);
                });
    }

    private JsonNode group() throws Exception {
        return ask("broker-group", "list").get(0);
    }

    /** Waits until the group has a master and returns its node. */
    private String master() throws Exception {
        String[] master = {""};
        nodes.await(
                "there is a master",
                () -> {
                    master[0] = group().path("master").asText();
                    return !master[0].isEmpty();
                });
        return master[0];
    }

    private static List<String> names(JsonNode group, String field) {
        List<String> names = new ArrayList<>();
        group.path(field).forEach(name -> names.add(name.asText()));
        return names;
    }

    private static String other(String... than) {
        List<String> others = new ArrayList<>(ThreeNodes.NAMES);
        others.removeAll(List.of(than));
        return others.getFirst();
    }

    private void awaitInSync() throws Exception {
        nodes.await(
                "all replicas are in sync",
                () -> {
                    JsonNode now = group();
                    int there = 0;
                    for (JsonNode replica : now.path("replicas")) {
                        there += replica.path("electable").asBoolean() ? 1 : 0;
                        there -= replica.path("state").asText().equals("SILENT") ? 1 : 0;
                    }
                    return there == 3 && !now.path("master").asText().isEmpty();
                });
    }

    private PlannedLoad load(String topic) {
        return new PlannedLoad(nodes.cluster().nameServers(), topic);
    }

    private JsonNode ask(String... command) throws Exception {
        return nodes.ask(console, command);
    }

    private Outcome waystation(String... command) throws Exception {
        return nodes.tell(console, command);
    }
}
