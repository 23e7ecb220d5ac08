package io.waystation.system.drill;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Admin;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.system.release.ConsoleApi;
import io.waystation.system.server.CommandLine;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the procedures of {@code docs/tasks/backup.md} on three real nodes. */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@Tag("full")
@Tag("backup")
final class ClusterBackupTest {
    private static final String TOPIC = "orders";
    private static final int GROUPS = 3;
    private static final String CREATED = "later";

    @TempDir Path directory;

    @Test
    void aDestroyedClusterIsRestoredWithEqualDigestsAndItsUsers() throws Exception {
        Path passphrase =
                Files.writeString(directory.resolve("passphrase"), "only for this test\n");
        String base = directory.resolve("base").toString();
        String backup = directory.resolve("backup").toString();
        try (TestCluster nodes =
                new TestCluster(
                        PROCESS,
                        GROUPS,
                        "sync",
                        Map.of("backup.passphraseFile", passphrase.toString()))) {
            nodes.start();
            try (ConsoleApi api = new ConsoleApi(nodes.home("n1"))) {
                api.createUsers();
            }
            nodes.awaitInSync("n1");
            nodes.run("n1", "config", "set", "group.g1.retentionHours=720");
            nodes.run(
                    "n1", "broker-group", "create", CREATED, "--members=n2+n3", "--strategy=raft");
            Set<String> _ = digests(nodes);
            nodes.run("n1", "config", "set", "group." + CREATED + ".retentionHours=360");
            nodes.run("n1", "topic", "create", TOPIC);
            send(nodes);
            nodes.run("n2", "backup", "create", "--to", base);
            send(nodes);
            Set<String> digests = digests(nodes);
            nodes.run("n2", "backup", "create", "--to", backup, "--base", base);
            send(nodes);

            nodes.cluster().killAll();
            for (String node : TestCluster.NAMES) {
                delete(nodes.home(node).resolve("data"));
            }
            delete(Path.of(base));
            assertTrue(restore(nodes, "n1", backup).err().contains("is encrypted"));
            assertTrue(
                    restore(nodes, "n1", backup + "/g1").err().contains("no backup of [g2, g3]"));
            restoreAll(nodes, backup, "--passphrase-file=" + passphrase, "--offset-gap=0");
            assertEquals(digests, digests(nodes));
            assertUsersAndConfiguration(nodes);

            nodes.cluster().killAll();
            assertTrue(restore(nodes, "n1", backup).err().contains("holds data"));
            restoreAll(nodes, backup, "--passphrase-file=" + passphrase, "--replace");
            assertTrue(send(nodes) > 1L << 44, "by default no offset is used twice");
            assertUsersAndConfiguration(nodes);
        }
    }

    private static void assertUsersAndConfiguration(TestCluster nodes) throws Exception {
        nodes.await(
                "the import",
                () -> Files.notExists(nodes.home("n3").resolve("data/restored-settings")));
        try (ConsoleApi api = new ConsoleApi(nodes.home("n3"))) {
            api.signIn();
            assertEquals(
                    List.of(ConsoleApi.USER),
                    api.get("/client-users").findValuesAsText("accessKey"));
            assertTrue(api.get("/configuration").toString().contains("\"720\""));
            assertTrue(api.get("/configuration").toString().contains("\"360\""));
            assertTrue(Files.notExists(nodes.home("n1").resolve("data/groups/" + CREATED)));
        }
    }

    /** Sends 30 messages and returns the lowest acknowledged offset. */
    private static long send(TestCluster nodes) {
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(
                                ProducerOptions.group("P")
                                        .timeoutMs(PlannedLoad.SEND_TIMEOUT_MS))) {
            return IntStream.range(0, 30)
                    .mapToLong(i -> producer.send(Message.of(TOPIC, "order " + i)).offset())
                    .min()
                    .orElseThrow();
        }
    }

    /**
     * Waits until all replicas of each group report the same digest of their state, and returns one
     * "group digest" entry per group.
     */
    private static Set<String> digests(TestCluster nodes) {
        try (Waystation client = nodes.connect()) {
            return Awaitility.await()
                    .atMost(TestCluster.LIMIT)
                    .ignoreExceptions()
                    .until(
                            () -> digestsOf(client.admin()),
                            found ->
                                    found.size() == GROUPS + 1
                                            && found.stream()
                                                    .noneMatch(digest -> digest.endsWith(" ")));
        }
    }

    private static Set<String> digestsOf(Admin admin) {
        Set<String> digests = new TreeSet<>();
        admin.cluster()
                .brokers()
                .forEach((group, broker) -> {
                    if (!broker.addresses().containsKey(0L)
                            || broker.addresses().size() < (group.equals(CREATED) ? 2 : 3)) {
                        throw new IllegalStateException(
                                "A replica is missing: " + broker.addresses());
                    }
                    broker.addresses()
                            .values()
                            .forEach(address ->
                                    digests.add(group + " " + admin.stateDigest(address)));
                });
        return digests;
    }

    private static void restoreAll(TestCluster nodes, String... arguments) throws Exception {
        for (String node : TestCluster.NAMES) {
            CommandLine.Outcome outcome = restore(nodes, node, arguments);
            assertEquals(0, outcome.code(), outcome::err);
        }
        nodes.start();
    }

    private static CommandLine.Outcome restore(TestCluster nodes, String node, String... arguments)
            throws Exception {
        return CommandLine.run(
                "",
                Stream.concat(
                                Stream.of("backup", "restore", "--home=" + nodes.home(node)),
                                Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
