package io.waystation.simulation.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.management.backup.repository.BackupRepository;
import io.waystation.management.backup.repository.BackupTarget;
import io.waystation.management.backup.repository.ClusterBackup;
import io.waystation.management.backup.repository.GroupCopy;
import io.waystation.management.outbound.Outbound;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.CapturedLogs;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.embedded.Partitions;
import io.waystation.spi.store.BackupSettings;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Backs up a cluster of three whole nodes to a directory, while nodes and the target fail. */
@Tag("full")
@Tag("backup")
final class ClusterBackupsTest {
    private static final String PATH = "/cluster-backups";
    private static final String MARKER = "waystation-backups";
    private static final String STALL_LIMIT = "waystation.backup.stallS";
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    @TempDir private Path directory;
    @TempDir private Path target;
    private final CapturedLogs logs = new CapturedLogs();
    private final LocalNameServer routes = new LocalNameServer();
    private final Partitions partitions = new Partitions();
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, EmbeddedNode> nodes = new TreeMap<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private List<String> names;
    private NodeApi admin;
    private int sent;

    @BeforeEach
    void start() throws Exception {
        String prefix = "backup" + CLUSTERS.incrementAndGet() + "-";
        names = List.of(prefix + "a", prefix + "b", prefix + "c");
        names.forEach(name -> ports.put(name, FreePorts.allocate(2)));
        for (String name : names) {
            nodes.put(
                    name,
                    new EmbeddedNode(
                            directory.resolve(name),
                            settings(name),
                            routes,
                            partitions,
                            line -> log.add(name + " " + line)));
            assertEquals(Optional.empty(), nodes.get(name).start(Duration.ZERO));
        }
        await(
                "all replicas in sync",
                () -> master().isPresent() && group().path("inSync").size() == 3);
        EmbeddedNode last = nodes.get(names.getLast());
        admin = last.api().setUp(Files.readString(last.data().resolve("setup-code")).strip());
        send(12, 100_000);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.values().forEach(EmbeddedNode::isolate);
        for (EmbeddedNode node : nodes.values()) {
            node.stop();
        }
        routes.close();
        logs.close();
    }

    @Test
    void coversNewGroupsAndSurvivesADamagedReplicaAndALostMount() throws Exception {
        assertRefused("no backup target", () -> admin.post(PATH, Map.of()));
        assertRefused("does not exist", () -> schedule(target.resolve("absent"), 60));
        assertRefused(
                names.getFirst() + ": ", () -> schedule(nodes.get(names.getFirst()).data(), 60));
        assertTrue(admin.get(PATH).path("schedule").isNull());
        // A full segment is sealed when the next write reaches it.
        await(
                "a sealed segment on each node",
                () -> {
                    send(1, 1);
                    return names.stream().allMatch(name -> sealedSegment(name).isPresent());
                });
        assertEquals("MISSING", admin.get("/cluster/check").path("backups").asText());
        schedule(target, 60);
        assertEquals("DONE", awaitRun(1).path("state").asText());
        assertEquals("RECENT", admin.get("/cluster/check").path("backups").asText());
        String source = onlyBackup().groups().getFirst().node();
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
        assertNotEquals(source, onlyBackup().groups().getFirst().node());
        assertBackupHasAllMessages();

        Files.delete(target.resolve(MARKER));
        assertTrue(
                backUpNow(4)
                        .path("message")
                        .asText()
                        .contains("does not see the shared directory"));
        await("the alarm", () -> admin.get("/alarms").toString().contains("BACKUP_FAILED"));
        assertBackupHasAllMessages();
        for (EmbeddedNode node : nodes.values()) {
            assertEquals(admin.get(PATH), node.api().get(PATH));
        }
    }

    @Test
    void anotherNodeTakesOverAndTheOldCoordinatorDoesNoHarm() throws Exception {
        schedule(target, 0);
        assertEquals("DONE", backUpNow(1).path("state").asText());
        String lost = names.getFirst();
        // A named pipe in place of the marker suspends the coordinator, as a hung mount would.
        Path marker = target.resolve(MARKER);
        Files.delete(marker);
        assertEquals(0, new ProcessBuilder("mkfifo", marker.toString()).start().waitFor());
        CapturedLogs.within(
                line -> log.add(lost + " " + line),
                () -> nodes.get(lost).api().post(PATH, Map.of()));
        try (OutputStream suspension = Files.newOutputStream(marker)) {
            Files.delete(marker);
            Files.createFile(marker);
            assertRefused("in progress", () -> admin.post(PATH, Map.of()));
            names.stream()
                    .skip(1)
                    .forEach(other -> partitions.cut(nodes.get(lost).id(), nodes.get(other).id()));
            JsonNode takeover = awaitRun(3);
            assertEquals("DONE", takeover.path("state").asText(), takeover::toString);
            assertEquals(names.get(1), takeover.path("coordinator").asText());
            assertTrue(runs().get(1).path("message").asText().contains("coordinator was lost"));
            assertBackupHasAllMessages();
            partitions.heal();
        }
        await(
                "the old coordinator to give up",
                () ->
                        log.stream()
                                .anyMatch(line -> line.startsWith(lost + " ERROR Cluster backup")));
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
        System.setProperty(STALL_LIMIT, "1");
        try {
            admin.post(PATH, Map.of());
        } finally {
            System.clearProperty(STALL_LIMIT);
        }
        try (OutputStream suspension = Files.newOutputStream(marker)) {
            Files.delete(marker);
            Files.createFile(marker);
            JsonNode run = awaitRun(2);
            assertEquals("FAILED", run.path("state").asText());
            assertTrue(run.path("message").asText().contains("no progress"), run::toString);
            await("the alarm", () -> admin.get("/alarms").toString().contains("BACKUP_FAILED"));
        }
        assertEquals("DONE", backUpNow(3).path("state").asText());
        assertEquals(List.of("DONE", "FAILED", "DONE"), runs().findValuesAsText("state"));
        assertBackupHasAllMessages();
    }

    @Test
    void aGroupThatCannotBeCopiedKeepsItsLastCopyAndDoesNotStopTheOthers() throws Exception {
        String lost = names.getFirst();
        admin.post("/broker-groups/g2/create", Map.of("members", List.of(lost)));
        schedule(target, 0);
        assertEquals("DONE", backUpNow(1).path("state").asText());
        ClusterBackup complete = onlyBackup();
        JsonNode before = admin.get(PATH).path("groups");
        admin.post("/broker-groups/g3/create", Map.of("members", List.of(lost)));
        nodes.get(lost).stop();
        await("another master", () -> master().filter(node -> !node.equals(lost)).isPresent());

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
        // Besides the group's data, a run stores the list of its files and the controller's state.
        assertEquals(
                bytesIn(target.resolve(backup.clusterId()).resolve("data").resolve(backup.run()))
                        - backup.groups().getFirst().index().bytes()
                        - backup.controller().bytes(),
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
        await(
                "the end of run " + number,
                () -> runs().path(number - 1).path("endedMs").asLong() > 0);
        return runs().get(number - 1);
    }

    /** Waits until pruning has left one backup, and returns it. */
    private ClusterBackup onlyBackup() throws Exception {
        try (BackupRepository repository =
                BackupRepository.open(BackupTarget.directory(target), Outbound.NONE)) {
            await("one backup", () -> repository.list().backups().size() == 1);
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
                Files.list(nodes.get(node).data().resolve("groups/g1/segments"))) {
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
            return nodes.get(names.getLast()).api().get("/broker-groups").path(0);
        } catch (NodeApi.Refused noLeaderYet) {
            return MissingNode.getInstance();
        }
    }

    private Optional<String> master() {
        return group().path("replicas")
                .valueStream()
                .filter(replica -> replica.path("state").asText().equals("MASTER"))
                .map(replica -> replica.path("node").asText())
                .findFirst();
    }

    private void send(int count, int repeats) throws Exception {
        try (RawClient client =
                new RawClient("127.0.0.1:" + ports.get(master().orElseThrow()), 30_000)) {
            for (int i = 0; i < count; i++) {
                assertEquals(
                        ResponseCode.SUCCESS,
                        client.send("T", (sent++ + ".").repeat(repeats)).code());
            }
        }
    }

    private Map<String, String> settings(String name) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", name);
        settings.put("broker.group", "g1");
        settings.put("broker.vipChannel", "false");
        settings.put(
                "nameserver.port", routes.endpoint().substring(routes.endpoint().indexOf(':') + 1));
        settings.put("nameserver.list", routes.endpoint());
        settings.put("broker.port", Integer.toString(ports.get(name)));
        settings.put("transport.port", Integer.toString(ports.get(name) + 1));
        settings.put("store.segment.bytes", "1MB");
        settings.put("store.lmdb.intervalMs", "200");
        settings.put("cluster.secret", "secret-of-this-cluster");
        settings.put("broker.strategy", "sync");
        settings.put("broker.groups", "g1@" + String.join("+", names));
        settings.put(
                "cluster.nodes",
                names.stream()
                        .map(each -> each + "@127.0.0.1:" + (ports.get(each) + 1))
                        .collect(Collectors.joining(",")));
        return settings;
    }

    private static void assertRefused(String expected, Runnable request) {
        String message = assertThrows(NodeApi.Refused.class, request::run).getMessage();
        assertTrue(message.contains(expected), message);
    }

    private void await(String description, Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.call()) {
            assertTrue(
                    System.nanoTime() - deadlineNs < 0,
                    () -> "Timed out waiting for " + description + "\n" + String.join("\n", log));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }
}
