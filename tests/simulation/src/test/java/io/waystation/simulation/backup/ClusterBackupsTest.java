package io.waystation.simulation.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.internal.store.BackupSettings;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.recovery.backup.repository.BackupRepository;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.backup.repository.ClusterBackup;
import io.waystation.management.recovery.backup.repository.GroupCopy;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.CapturedLogs;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Backs up a cluster of three whole nodes to a directory, while nodes and the target fail. */
@Tag("full")
@Tag("backup")
@Isolated("sets a system property")
final class ClusterBackupsTest {
    private static final String PATH = "/cluster-backups";
    private static final String MARKER = "waystation-backups";
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @TempDir private Path directory;
    @TempDir private Path target;
    private EmbeddedNodes nodes;
    private NodeApi admin;
    private int sent;

    @BeforeEach
    void start() throws Exception {
        nodes =
                new EmbeddedNodes(
                        directory,
                        Map.of("store.segment.bytes", "1MB", "store.lmdb.intervalMs", "200"));
        for (String name : NAMES) {
            nodes.create(name, nodes.listedSettings(name, NAMES, "g1"));
            nodes.start(name);
        }
        nodes.await(
                "all replicas in sync",
                () -> master().isPresent() && group().path("inSync").size() == 3);
        admin = nodes.createAdministrator("n3");
        admin.post("/settings", Map.of("BACKUP_ENCRYPTION", "optional"));
        send(12, 100_000);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void coversNewGroupsAndSurvivesADamagedReplicaAndALostMount() throws Exception {
        assertRefused("no backup target", () -> admin.post(PATH, Map.of()));
        assertRefused("does not exist", () -> schedule(target.resolve("absent"), 60));
        assertRefused(nodes.id("n1") + ": ", () -> schedule(nodes.node("n1").data(), 60));
        assertTrue(admin.get(PATH).path("schedule").isNull());
        // A full segment is sealed when the next write reaches it.
        nodes.await(
                "a sealed segment on each node",
                () -> {
                    send(1, 1);
                    return NAMES.stream().allMatch(name -> sealedSegment(name).isPresent());
                });
        assertEquals("MISSING", admin.get("/cluster/check").path("backups").asText());
        schedule(target, 60);
        assertEquals("DONE", awaitRun(1).path("state").asText());
        assertEquals("RECENT", admin.get("/cluster/check").path("backups").asText());
        String source = nameOf(onlyBackup().groups().getFirst().node());
        assertNotEquals(master().orElseThrow(), source);

        send(1, 1);
        long requestedMs = System.currentTimeMillis();
        JsonNode second = backUpNow(2);
        assertFiguresMatchTheTarget(second, requestedMs);
        assertTrue(
                second.path("bytesAdded").asLong() < second.path("bytes").asLong() - (1 << 20),
                second::toString);
        assertBackupHasAllMessages();

        try (RandomAccessFile file =
                new RandomAccessFile(sealedSegment(source).orElseThrow().toFile(), "rw")) {
            file.seek(file.length() / 2);
            file.write(new byte[64 << 10]);
        }
        admin.post("/broker-groups/g2/create", Map.of());
        assertEquals("DONE", backUpNow(3).path("state").asText());
        assertEquals(
                List.of("g1", "g2"), onlyBackup().groups().stream().map(GroupCopy::group).toList());
        assertNotEquals(nodes.id(source), onlyBackup().groups().getFirst().node());
        assertBackupHasAllMessages();

        Files.delete(target.resolve(MARKER));
        assertTrue(
                backUpNow(4)
                        .path("message")
                        .asText()
                        .contains("does not see the shared directory"));
        nodes.await("the alarm", () -> admin.get("/alarms").toString().contains("BACKUP_FAILED"));
        assertBackupHasAllMessages();
        for (String name : NAMES) {
            assertEquals(admin.get(PATH), nodes.node(name).api().get(PATH));
        }
    }

    @Test
    void anotherNodeTakesOverAndTheOldCoordinatorDoesNoHarm() throws Exception {
        schedule(target, 0);
        assertEquals("DONE", backUpNow(1).path("state").asText());
        String lost = NAMES.getFirst();
        // A named pipe in place of the marker suspends the coordinator, as a hung mount would.
        Path marker = target.resolve(MARKER);
        Files.delete(marker);
        assertEquals(0, new ProcessBuilder("mkfifo", marker.toString()).start().waitFor());
        CapturedLogs.within(
                line -> nodes.log(lost, line), () -> nodes.node(lost).api().post(PATH, Map.of()));
        try (OutputStream suspension = Files.newOutputStream(marker)) {
            Files.delete(marker);
            Files.createFile(marker);
            assertRefused("in progress", () -> admin.post(PATH, Map.of()));
            NAMES.stream()
                    .skip(1)
                    .forEach(other ->
                            nodes.network().cut(nodes.node(lost).id(), nodes.node(other).id()));
            JsonNode takeover = awaitRun(3);
            assertEquals("DONE", takeover.path("state").asText(), takeover::toString);
            assertEquals(nodes.id("n2"), takeover.path("coordinator").asText());
            assertTrue(runs().get(1).path("message").asText().contains("coordinator was lost"));
            assertBackupHasAllMessages();
            nodes.network().heal();
        }
        nodes.await(
                "the old coordinator to give up",
                () -> nodes.hasLogged(lost, "ERROR Cluster backup"));
        assertEquals(List.of("DONE", "FAILED", "DONE"), runs().findValuesAsText("state"));
        assertEquals(runs().get(2).path("id").asText(), onlyBackup().run());
        assertBackupHasAllMessages();
    }

    @Test
    void aRunThatHangsOnTheTargetFailsWithAnAlarm() throws Exception {
        schedule(target, 0);
        assertEquals("DONE", backUpNow(1).path("state").asText());
        Path marker = target.resolve(MARKER);
        Files.delete(marker);
        assertEquals(0, new ProcessBuilder("mkfifo", marker.toString()).start().waitFor());
        admin.post(PATH, Map.of());
        try (OutputStream suspension = Files.newOutputStream(marker)) {
            Files.delete(marker);
            Files.createFile(marker);
            NAMES.forEach(name -> nodes.node(name).advanceBackupClock(Duration.ofMinutes(16)));
            JsonNode run = awaitRun(2);
            assertEquals("FAILED", run.path("state").asText());
            assertTrue(run.path("message").asText().contains("no progress"), run::toString);
            nodes.await(
                    "the alarm", () -> admin.get("/alarms").toString().contains("BACKUP_FAILED"));
        }
        assertEquals("DONE", backUpNow(3).path("state").asText());
        assertEquals(List.of("DONE", "FAILED", "DONE"), runs().findValuesAsText("state"));
        assertBackupHasAllMessages();
    }

    @Test
    void aGroupThatCannotBeCopiedKeepsItsLastCopyAndDoesNotStopTheOthers() throws Exception {
        String lost = NAMES.getFirst();
        admin.post("/broker-groups/g2/create", Map.of("members", List.of(nodes.id(lost))));
        schedule(target, 0);
        assertEquals("DONE", backUpNow(1).path("state").asText());
        ClusterBackup complete = onlyBackup();
        JsonNode before = admin.get(PATH).path("groups");
        admin.post("/broker-groups/g3/create", Map.of("members", List.of(nodes.id(lost))));
        nodes.node(lost).stop();
        nodes.await(
                "another master", () -> master().filter(node -> !node.equals(lost)).isPresent());

        JsonNode run = backUpNow(2);
        assertEquals("PARTIAL", run.path("state").asText(), run::toString);
        assertTrue(
                run.path("message")
                        .asText()
                        .matches("The backup has group g2 only as of .*lacks group g3.*"),
                run::toString);
        JsonNode after = admin.get(PATH).path("groups");
        assertTrue(after.at("/0/takenMs").asLong() > before.at("/0/takenMs").asLong());
        assertEquals(before.get(1), after.get(1));
        assertEquals(0, after.at("/2/takenMs").asLong());
        try (BackupRepository repository =
                BackupRepository.open(BackupTarget.directory(target), Outbound.NONE)) {
            ClusterBackup partial = repository.list().backups().getFirst();
            assertEquals(List.of(partial, complete), repository.list().backups());
            assertEquals(complete.group("g2"), partial.group("g2"));
            repository.download(partial, "g2", directory.resolve("g2"), (_, _) -> {});
        }
        assertEquals(0, Backup.in(directory.resolve("g2")).getFirst().verify());
    }

    /** Compares what the Backups page shows of g1's newest backup with the clock and the files. */
    private void assertFiguresMatchTheTarget(JsonNode run, long requestedMs) throws Exception {
        JsonNode status = admin.get(PATH);
        long startedMs = run.path("startedMs").asLong();
        List<Long> times =
                List.of(
                        requestedMs,
                        startedMs,
                        status.at("/groups/0/takenMs").asLong(),
                        run.path("endedMs").asLong(),
                        System.currentTimeMillis());
        assertEquals(times.stream().sorted().toList(), times);
        assertEquals(startedMs + TimeUnit.HOURS.toMillis(1), status.path("nextMs").asLong());

        ClusterBackup backup = onlyBackup();
        Path copy = Files.createTempDirectory(directory, "download");
        try (BackupRepository repository =
                BackupRepository.open(BackupTarget.directory(target), Outbound.NONE)) {
            repository.download(backup, "g1", copy, (_, _) -> {});
        }
        assertEquals(bytesIn(copy), run.path("bytes").asLong());
        assertEquals(bytesIn(copy), status.at("/groups/0/bytes").asLong());
        assertEquals(backup.groups().getFirst().node(), status.at("/groups/0/node").asText());
        // Besides the group's data, a run stores the list of its files, the controller's state,
        // and the plugins with the audit log.
        assertEquals(
                bytesIn(target.resolve(backup.clusterId()).resolve("data").resolve(backup.run()))
                        - backup.groups().getFirst().index().bytes()
                        - backup.controller().bytes()
                        - backup.attachments().stream().mapToLong(blob -> blob.bytes()).sum(),
                run.path("bytesAdded").asLong());
    }

    private static long bytesIn(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private void schedule(Path location, int intervalMinutes) {
        admin.put(
                PATH + "/schedule",
                Map.of(
                        "location",
                        location.toString(),
                        "intervalMinutes",
                        intervalMinutes,
                        "keep",
                        1));
    }

    private JsonNode runs() {
        return admin.get(PATH).path("runs");
    }

    private JsonNode backUpNow(int number) throws Exception {
        admin.post(PATH, Map.of());
        return awaitRun(number);
    }

    private JsonNode awaitRun(int number) throws Exception {
        nodes.await(
                "the end of run " + number,
                () -> runs().path(number - 1).path("endedMs").asLong() > 0);
        return runs().get(number - 1);
    }

    /** Waits until pruning has left one backup, and returns it. */
    private ClusterBackup onlyBackup() throws Exception {
        try (BackupRepository repository =
                BackupRepository.open(BackupTarget.directory(target), Outbound.NONE)) {
            nodes.await("one backup", () -> repository.list().backups().size() == 1);
            return repository.list().backups().getFirst();
        }
    }

    private void assertBackupHasAllMessages() throws Exception {
        ClusterBackup backup = onlyBackup();
        Path copy = Files.createTempDirectory(directory, "download");
        try (BackupRepository repository =
                BackupRepository.open(BackupTarget.directory(target), Outbound.NONE)) {
            repository.download(backup, "g1", copy, (_, _) -> {});
            assertTrue(
                    BackupSettings.decode("state", repository.controllerState(backup), "")
                            .values()
                            .containsKey("account.admin"));
        }
        assertEquals(sent, Backup.in(copy).getFirst().verify());
    }

    private Optional<Path> sealedSegment(String node) {
        try (Stream<Path> segments =
                Files.list(nodes.node(node).data().resolve("groups/g1/segments"))) {
            return segments.filter(each -> Files.exists(each.resolve("sealed")))
                    .sorted()
                    .findFirst()
                    .map(each -> each.resolve("data.mdb"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode group() {
        try {
            return nodes.node("n3").api().get("/broker-groups").path(0);
        } catch (NodeApi.Refused noLeaderYet) {
            return MissingNode.getInstance();
        }
    }

    private Optional<String> master() {
        return group().path("replicas")
                .valueStream()
                .filter(replica -> replica.path("state").asText().equals("MASTER"))
                .map(replica -> nameOf(replica.path("node").asText()))
                .findFirst();
    }

    private String nameOf(String id) {
        return NAMES.stream().filter(name -> nodes.id(name).equals(id)).findFirst().orElseThrow();
    }

    private void send(int count, int repeats) throws Exception {
        try (RawClient client =
                new RawClient(nodes.brokerAddress(master().orElseThrow()), 30_000)) {
            for (int i = 0; i < count; i++) {
                assertEquals(
                        ResponseCode.SUCCESS,
                        client.send("T", (sent++ + ".").repeat(repeats)).code());
            }
        }
    }

    private static void assertRefused(String expected, Runnable request) {
        String message = assertThrows(NodeApi.Refused.class, request::run).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
