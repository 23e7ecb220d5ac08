package io.waystation.system.recovery;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.store.BackupSettings;
import io.waystation.system.drill.Runbook;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Prerequisites;
import io.waystation.system.server.SmallDisk;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests backups of a cluster with two groups: to a full disk, into the data directory, and during
 * an outage.
 */
@Tag("full")
@Tag("backup")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class BackupAccidentsTest {
    private static final int MESSAGES = 200;
    private static final String BODY = "x".repeat(3_000);
    private static final int DISK_MIB = 16;
    private static final int SPARE_BYTES = 100_000;

    private final TestCluster nodes = new TestCluster(PROCESS, 2, "sync", Map.of());

    @BeforeAll
    void start() throws Exception {
        nodes.start();
        nodes.awaitStable("n1");
        nodes.run("n1", "config", "set", "group.g1.retentionHours=720");
        nodes.awaitRoutes(2);
        nodes.run("n1", "topic", "create", "orders");
        try (Waystation client = nodes.connect();
                Producer producer = client.producer(ProducerOptions.group("P").timeoutMs(60_000))) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(Message.of("orders", i + BODY));
            }
        }
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    @Order(1)
    void aTargetThatFillsUpAfterTheFirstGroupHoldsNoBackup(@TempDir Path directory)
            throws Exception {
        Path complete = directory.resolve("complete");
        long firstBytes = create(complete).get(0).path("bytesTotal").asLong();
        Optional<SmallDisk> mounted = SmallDisk.over(directory.resolve("small"), DISK_MIB);
        Prerequisites.require(mounted.isPresent(), "no right to mount: unshare --mount fails");
        try (SmallDisk disk = mounted.get()) {
            disk.fill("ballast", firstBytes + SPARE_BYTES);
            Path link = Files.createSymbolicLink(directory.resolve("link"), disk.file(""));
            Path target = link.resolve("backup");
            expect(
                    1,
                    "are free",
                    nodes.execute("n1", "backup", "create", "--no-encryption", "--to=" + target));
            assertTrue(Files.exists(target.resolve("g1/manifest")));

            expect(1, "lacks the groups [g2]", offline("verify", target));
            expect(1, "lacks the groups [g2]", offline("restore", target, "--dry-run"));
            Files.delete(link);
        }

        Files.delete(complete.resolve(BackupSettings.IN_BACKUP));
        expect(1, "settings.bin is missing", offline("verify", complete));
        expect(1, "--no-settings", offline("restore", complete, "--dry-run"));
        expect(0, "", offline("restore", complete, "--dry-run", "--no-settings"));
    }

    @Test
    @Order(2)
    void aBackupInsideTheDataDirectoryRaisesAnAlarm(@TempDir Path directory) throws Exception {
        create(nodes.home("n1").resolve("data/backup"));
        nodes.await("the alarm", this::hasLocationAlarm);
        create(directory.resolve("elsewhere"));
        nodes.await("the end of the alarm", () -> !hasLocationAlarm());
    }

    @Test
    @Order(3)
    void theOnlySurvivorBacksUpEverythingAndWarns(@TempDir Path directory) throws Exception {
        nodes.cluster().killAll();
        nodes.cluster().start(List.of("n1"), TestCluster.LIMIT);
        Path target = directory.resolve("backup");
        Outcome created = nodes.execute("n1", Runbook.command("want a copy", target));
        expect(0, "Group g2 had no reachable master", created);
        expect(0, "The controller had no leader", created);
        assertFalse(created.err().contains("are missing"), created::err);

        Outcome verified = offline("verify", target, "--json");
        expect(0, "Group g2 had no reachable master", verified);
        assertEquals(
                MESSAGES,
                TestCluster.JSON.readTree(verified.out()).findValues("messages").stream()
                        .mapToLong(JsonNode::asLong)
                        .sum());
        assertEquals(
                "720",
                BackupSettings.read(target.resolve(BackupSettings.IN_BACKUP), "")
                        .configuration()
                        .get("group.g1.retentionHours"));
        expect(0, "had no reachable master", offline("restore", target, "--dry-run"));
    }

    private boolean hasLocationAlarm() {
        return nodes.execute("n2", "cluster", "check", "--json")
                .out()
                .contains("is inside the data directory");
    }

    private JsonNode create(Path target) throws Exception {
        Outcome outcome =
                nodes.execute(
                        "n1", "backup", "create", "--no-encryption", "--to=" + target, "--json");
        expect(0, "", outcome);
        return TestCluster.JSON.readTree(outcome.out());
    }

    private Outcome offline(String command, Path backup, String... options) throws Exception {
        return CommandLine.run(
                "",
                Stream.concat(
                                Stream.of(
                                        "backup",
                                        command,
                                        backup.toString(),
                                        "--home=" + nodes.home("n1")),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void expect(int code, String error, Outcome outcome) {
        assertTrue(outcome.code() == code && outcome.err().contains(error), outcome::toString);
    }
}
