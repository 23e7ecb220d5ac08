package io.waystation.simulation.accident;

import static io.waystation.simulation.accident.Deployment.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.simulation.accident.MessageLedger.Acknowledgement;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.server.DiskImage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Tests that a cluster of three embedded nodes under load recovers from disk faults without an
 * operator.
 */
@Tag("full")
@Tag("accidents")
@Isolated("asserts how fast a failure is detected")
final class DiskAccidentsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Duration TAKEOVER_MAX = Duration.ofSeconds(15);

    private final Transcript transcript = new Transcript();
    private final MessageLedger ledger = new MessageLedger();

    @TempDir private Path directory;
    private Deployment cluster;
    private Producers producers;

    @AfterEach
    void stop() throws IOException {
        producers.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void stalledMasterIsReplacedWithinFifteenSeconds(String strategy) throws Exception {
        install(strategy);
        String stalled = awaitSend().node();
        String other = stalled.equals("n1") ? "n2" : "n1";

        long stalledNs = System.nanoTime();
        cluster.node(stalled).stallDisk();

        assertReplacedInTime(stalled, stalledNs);
        await("the alarm", () -> check(other).toString().contains("DISK_STALLED"));
        assertFalse(check(other).path("passed").asBoolean());

        cluster.heal();
        await("a passing check", () -> check(other).path("passed").asBoolean());
        assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async", "raft"})
    void slowMasterHandsOverItsWholeLog(String strategy) throws Exception {
        install(strategy);
        String slow = awaitSend().node();

        long slowedNs = System.nanoTime();
        cluster.node(slow).slowDisk(Duration.ofSeconds(4));

        assertReplacedInTime(slow, slowedNs);
        String successor = awaitSend().node();
        BitSet missing = ledger.required();
        try (RawClient client = cluster.connect(successor, (int) Deadline.LIMIT.toMillis())) {
            await(
                    "every acknowledged message on the successor",
                    () -> {
                        client.read(Producers.TOPIC, 0)
                                .values()
                                .forEach(body -> missing.andNot(MessageLedger.messagesIn(body)));
                        return missing.isEmpty();
                    });
        }
        NodeApi api = cluster.node(successor).api();
        Deadline.eventually(() ->
                assertTrue(
                        api.get("/broker-groups/" + GROUP + "/history")
                                .findValuesAsText("reason")
                                .contains("SLOW_DISK")));
    }

    @Test
    void slowSlaveLeavesTheInSyncSetUntilItRecovers() throws Exception {
        install("sync");
        String master = awaitSend().node();
        String slow = master.equals("n1") ? "n2" : "n1";
        Duration fsync = Duration.ofMillis(700);

        cluster.node(slow).slowDisk(fsync);

        await("the alarm", () -> check(master).toString().contains("DISK_SLOW"));
        Deadline.eventually(() -> assertEquals(2, inSyncCount(master)));
        await(
                "a send that does not wait for the slave",
                () -> {
                    Acknowledgement send = awaitSend();
                    return send.receivedNs() - send.sentNs() < fsync.toNanos() / 2;
                });
        producers.setPaused(true);
        assertFalse(
                Deadline.after(Duration.ofSeconds(5)).await(() -> inSyncCount(master) == 3),
                "the slave rejoined because it caught up");

        producers.setPaused(false);
        cluster.heal();
        Deadline.eventually(() -> assertEquals(3, inSyncCount(master)));
        assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void voterWithAFlippedSettingIsRebuilt(String strategy) throws Exception {
        install(strategy);
        NodeApi api = cluster.node("n1").api();
        Map<String, String> change = Map.of("group." + GROUP + ".retentionHours", "720");
        long seen = api.get("/configuration").path("revision").asLong();
        api.post("/configuration", Map.of("changes", change, "seen", seen));
        Path database = cluster.node("n1").data().resolve("controller/controller.mv.db");
        // The controller's database file prefixes each value with a length byte, so "720" is
        // preceded by 3.
        await("the setting on n1's disk", () -> read(database).contains("\3" + "720"));
        stopAll();
        Files.writeString(
                database,
                read(database).replace("\3" + "720", "\3" + "320"),
                StandardCharsets.ISO_8859_1);

        startAll();

        await("the rebuild", () -> check("n2").toString().contains("VOTER_REBUILT"));
        await("the setting on n1's disk", () -> read(database).contains("\3" + "720"));
        assertFalse(read(database).contains("\3" + "320"));
        assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void dataOnNewVolumesStartsNormally(String strategy) throws Exception {
        install(strategy);
        stopAll();
        Path volume = Files.createTempDirectory(Path.of("/dev/shm"), "volume");
        try {
            assertNotEquals(Files.getFileStore(directory), Files.getFileStore(volume));
            DiskAccidents disks = new DiskAccidents(cluster, ledger, producers, transcript);
            for (String node : NODES) {
                disks.move(node, volume);
            }

            startAll();

            assertNothingIsLost();
            await("a passing check", () -> check("n1").path("passed").asBoolean());
            assertEquals(0, cluster.node("n1").api().get("/quarantine").size());
        } finally {
            cluster.kill(NODES);
            DiskImage.delete(volume);
        }
    }

    private void install(String strategy) throws Exception {
        cluster = new Deployment("CLUSTER " + strategy, directory, transcript);
        producers = new Producers(cluster, ledger);
        new SimulatedOperator(cluster, ledger, transcript, directory.resolve("backup")).install();
    }

    private void stopAll() throws Exception {
        for (String node : NODES) {
            cluster.node(node).stop();
        }
    }

    private void startAll() throws Exception {
        for (String node : NODES) {
            assertEquals(Optional.empty(), cluster.start(node, Duration.ZERO));
        }
    }

    private Acknowledgement awaitSend() throws Exception {
        long sinceNs = System.nanoTime();
        await("an acknowledged send", () -> !ledger.since(sinceNs).isEmpty());
        return ledger.since(sinceNs).getLast();
    }

    private Optional<Acknowledgement> firstSendElsewhere(String node, long sinceNs) {
        return ledger.since(sinceNs).stream().filter(each -> !each.node().equals(node)).findFirst();
    }

    private void assertReplacedInTime(String master, long faultNs) throws Exception {
        await("a send to another master", () -> firstSendElsewhere(master, faultNs).isPresent());
        Duration outage =
                Duration.ofNanos(
                        firstSendElsewhere(master, faultNs).orElseThrow().receivedNs() - faultNs);
        System.out.println(cluster.layout.strategy() + ": sends resumed after " + outage);
        assertTrue(outage.compareTo(TAKEOVER_MAX) <= 0, "sends resumed after " + outage);
    }

    private int inSyncCount(String node) {
        return cluster.node(node).api().get("/broker-groups").path(0).path("inSync").size();
    }

    private void assertNothingIsLost() throws Exception {
        awaitSend();
        new Invariants(cluster, ledger, transcript).checkNothingIsLost();
    }

    /**
     * Returns the JSON result of {@code cluster check}, or a {@link MissingNode} while the
     * controller has no leader.
     */
    private JsonNode check(String node) {
        try {
            return cluster.node(node).api().get("/cluster/check");
        } catch (NodeApi.Refused noLeader) {
            return MissingNode.getInstance();
        }
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    private static void await(String description, Callable<Boolean> condition) throws Exception {
        assertTrue(Deadline.after(Deadline.LIMIT).await(condition), "timed out: " + description);
    }
}
