package io.waystation.system.recovery;

import static io.waystation.system.drill.TestCluster.LIMIT;
import static io.waystation.system.drill.TestCluster.NAMES;
import static io.waystation.system.recovery.GrownCluster.GROUP;
import static io.waystation.system.recovery.GrownCluster.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.system.drill.MasterRoutes;
import io.waystation.system.drill.Runbook;
import io.waystation.system.server.CommandLine;
import io.waystation.wire.body.MessageQueue;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Tests nodes that restart with an empty disk, without settings, at new addresses, as a duplicate,
 * or with a wrong clock.
 */
@Tag("full")
@Tag("recovery")
final class NodeIdentityTest {
    private static final String TOPIC = "Orders";

    private final GrownCluster cluster = new GrownCluster();
    private final Set<String> acknowledged = new TreeSet<>();

    @AfterEach
    void killAll() {
        cluster.close();
    }

    /** The scenarios share one cluster, because creating it takes longer than any of them. */
    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void clusterSurvivesOneAccidentAfterAnother(String strategy) throws Exception {
        cluster.create(strategy);
        cluster.awaitStable("n1");
        MasterRoutes.await(cluster.nameServers(), 1);
        cluster.run("n1", "topic", "create", TOPIC, "--timeout=60");
        send(1_000);

        emptiedFirstNodeWaitsAndRejoins();
        nodeThatFoundedASecondClusterIsRefusedUntilItIsReset();
        allNodesMove();
        copyOfANodeIsRefused();
        emptyNodeWithoutPeersStartsANewCluster();
    }

    @Test
    void clusterSurvivesLostSettingsAndALostMachine() throws Exception {
        cluster.create("sync");
        cluster.awaitStable("n1");
        MasterRoutes.await(cluster.nameServers(), 1);
        cluster.run("n1", "topic", "create", TOPIC, "--timeout=60");
        send(1_000);

        nodeWithoutItsSettingsRejoins();
        firstNodeIsReplaced();
    }

    private void nodeWithoutItsSettingsRejoins() throws Exception {
        String token = cluster.run("n1", "node", "join-token").strip();
        cluster.kill(List.of("n3"));
        Files.move(cluster.home("n3").resolve("etc"), cluster.home("n3").resolve("lost"));
        assertExit(2, "belongs to a cluster", "n3");

        cluster.run("n3", Runbook.command("belongs to a cluster", token));
        Files.writeString(
                cluster.settings("n3"), "console.insecure = true\n", StandardOpenOption.APPEND);
        cluster.start("n3");
        cluster.awaitInSync();
        await("an alarm", () -> cluster.check("n2").contains("SECURITY_CHANGE_HELD"));
        cluster.run("n2", Runbook.command("SECURITY_CHANGE_HELD", "n3"));
        cluster.awaitHealthy();
    }

    private void firstNodeIsReplaced() throws Exception {
        cluster.kill(List.of("n1"));
        Files.move(cluster.home("n1"), cluster.home("former"));
        cluster.install("n1");
        cluster.awaitReady("n1");
        cluster.query("n2", "node", "replace", "n1", "--dry-run");

        String token = cluster.run("n2", Runbook.command("A machine is lost", "n1")).strip();
        cluster.run("n1", "join", token, "--name=n1");

        cluster.awaitHealthy();
        assertExit(3, "was replaced", "former");
        send(100);
        assertAllReadable();
    }

    private void assertExit(int code, String reason, String node) throws Exception {
        Process process = cluster.start(node);
        await("the exit", () -> !process.isAlive() || cluster.output(node).contains("READY"));
        assertTrue(cluster.output(node).contains(reason), cluster.output(node));
        assertEquals(code, process.waitFor());
    }

    private void emptyNodeWithoutPeersStartsANewCluster() throws Exception {
        cluster.kill(NAMES);
        Files.move(cluster.home("n1").resolve("data"), cluster.home("n1").resolve("lost-too"));
        cluster.start("n1");
        cluster.awaitReady("n1");
        await("an alarm", () -> cluster.check("n1").contains("NODE_REJOINING"));
        cluster.kill(List.of("n1"));

        cluster.run("n1", Runbook.command("NODE_REJOINING"));

        cluster.start("n1");
        cluster.awaitReady("n1");
        MasterRoutes.await(cluster.nameServer("n1"), 1);
        cluster.run("n1", "topic", "create", TOPIC, "--timeout=60");
        cluster.query("n1", "topic", "show", TOPIC);
        cluster.run("n1", "send", TOPIC, "new cluster", "--timeout=60");
        assertEquals(Set.of("new cluster"), read("n1"));
    }

    private void nodeThatFoundedASecondClusterIsRefusedUntilItIsReset() throws Exception {
        cluster.kill(List.of("n1"));
        Files.move(cluster.home("n1").resolve("data"), cluster.home("n1").resolve("lost-again"));
        Files.delete(cluster.home("n1").resolve("etc/cluster.membership"));
        cluster.start("n1");
        cluster.awaitReady("n1");

        await("an alarm on n1", () -> cluster.check("n1").contains("FOREIGN_CLUSTER"));
        await("an alarm on n2", () -> cluster.check("n2").contains("FOREIGN_CLUSTER"));
        assertEquals(3, cluster.attempt("n1", "node", "reset", "--yes").code());
        cluster.kill(List.of("n1"));
        assertEquals(1, cluster.attempt("n1", "node", "reset").code());
        assertTrue(
                cluster.run("n1", Runbook.command("FOREIGN_CLUSTER"))
                        .contains(GROUP + ".removed-1"));
        cluster.start("n1");

        cluster.awaitHealthy();
        assertTrue(Files.exists(cluster.home("n1").resolve("data/groups/" + GROUP + ".removed-1")));
        send(100);
        assertAllReadable();
    }

    private void emptiedFirstNodeWaitsAndRejoins() throws Exception {
        cluster.kill(NAMES);
        Files.move(cluster.home("n1").resolve("data"), cluster.home("n1").resolve("lost"));
        cluster.start("n1");
        cluster.awaitReady("n1");

        String status = CommandLine.run("", "status", "--home=" + cluster.home("n1")).out();
        assertTrue(status.contains("degraded"), status);
        assertTrue(status.contains("waits for its cluster [n2, n3]"), status);
        assertThrows(WaystationException.class, () -> send(1));

        cluster.start("n2");
        cluster.start("n3");
        cluster.awaitHealthy();
        send(300);
        assertAllReadable();
    }

    private void allNodesMove() throws Exception {
        cluster.kill(NAMES);
        cluster.move(NAMES);
        cluster.copy("n3", "copy");
        for (String node : NAMES) {
            cluster.start(node);
        }
        cluster.awaitHealthy();
        send(100);
        assertAllReadable();
    }

    private void copyOfANodeIsRefused() throws Exception {
        Process copy = cluster.start("copy");
        await("the copy's end", () -> !copy.isAlive() || cluster.output("copy").contains("READY"));
        assertFalse(cluster.output("copy").contains("READY"));
        assertEquals(3, copy.waitFor());
        assertTrue(cluster.output("copy").contains(cluster.transportAddress("n3")));

        await("an alarm", () -> cluster.check("n3").contains("DUPLICATE_NODE"));
        String report = cluster.check("n3");
        assertTrue(report.contains(cluster.transportAddress("n3")), report);
        assertTrue(report.contains(cluster.transportAddress("copy")), report);
        assertEquals(3, cluster.group("n3").path("inSync").size());
    }

    private void send(int count) {
        int first = acknowledged.size();
        List<String> bodies =
                IntStream.range(first, first + count).mapToObj(i -> "order " + i).toList();
        try (Waystation client = cluster.connect();
                Producer producer = client.producer(ProducerOptions.group("orders"))) {
            // Send the first message synchronously, so that the producer has the topic's route
            // before the asynchronous sends begin.
            producer.send(Message.of(TOPIC, bodies.getFirst()));
            bodies.stream()
                    .skip(1)
                    .map(body -> producer.sendAsync(Message.of(TOPIC, body)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        acknowledged.addAll(bodies);
    }

    /** Asserts that all acknowledged messages can be read through each node's name server. */
    private void assertAllReadable() {
        for (String node : NAMES) {
            Awaitility.await("routes at " + node)
                    .atMost(LIMIT)
                    .ignoreException(WaystationException.class)
                    .until(() -> !read(node).isEmpty());
            assertEquals(acknowledged, read(node));
        }
    }

    private Set<String> read(String nameServer) {
        Set<String> bodies = new TreeSet<>();
        try (Waystation client =
                Waystation.connect(ClientOptions.of(cluster.nameServer(nameServer)))) {
            Puller puller = client.puller("verifier");
            for (MessageQueue queue : puller.queues(TOPIC)) {
                for (long offset = 0, end = puller.maxOffset(queue); offset < end; ) {
                    PullResult result = puller.pull(queue, offset, "*", 1_000, 0);
                    result.messages().forEach(message -> bodies.add(message.text()));
                    offset = result.nextOffset();
                }
            }
        }
        return bodies;
    }
}
