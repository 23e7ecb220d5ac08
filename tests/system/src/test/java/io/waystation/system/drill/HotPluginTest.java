package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NodeStatus;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.Attributes;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Replaces the replication plugin, the store bundle and the name server bundle in running nodes
 * under load.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "RocketMQ has no plugins")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("cluster")
final class HotPluginTest {
    private static final int REPLACEMENTS =
            Integer.getInteger(
                    "plugin.replacements", Boolean.getBoolean("waystation.full") ? 3 : 1);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String REMOVAL_TOPIC = "T-plugin-removed";
    private static final String AVAILABLE_LOG = "Replication strategy sync is available";
    private static final String REMOVED_LOG = "Replication strategy sync was removed";
    private static final String STRATEGY_CLASS =
            "io.waystation.replication.masterslave.SyncStrategy";
    private static final String STORE = "waystation-store-lmdb";
    private static final String NAME_SERVER = "waystation-nameserver";
    private static final String NAME_SERVER_CLASS = "io.waystation.nameserver.HazelcastMember";
    private static final String STORE_CLASS = "io.waystation.store.lmdb.LmdbGroupStore";

    private Path directory = Path.of("");
    private Path installation = Path.of("");
    private Path plugin = Path.of("");
    private LocalCluster cluster;

    @BeforeAll
    void start() throws IOException {
        directory = ServerKind.WAYSTATION.newDirectory();
        installation = directory.resolve("installation");
        copy(Locations.installation(), installation);
        plugin = jarIn(installation.resolve("plugins"), "master-slave");
        cluster =
                LocalCluster.create(
                        directory.resolve("cluster"),
                        new ClusterPlan(3, 1, "sync", Map.of()),
                        installation.resolve("bin/waystation"),
                        System.out::println);
        cluster.start(TIMEOUT);
        cluster.awaitInSync(TIMEOUT);
    }

    @AfterAll
    void stop() {
        cluster.killAll();
        cluster.close();
    }

    @Test
    void replacingThePluginLosesNoMessageAndLeaksNoClassLoader() throws Exception {
        underLoad(
                "T-plugin-replaced",
                () -> {
                    for (int i = 1; i <= REPLACEMENTS; i++) {
                        String next = ".r" + i;
                        doAndAwaitLogs(AVAILABLE_LOG, () -> copy(plugin, next, plugin));
                        cluster.awaitInSync(TIMEOUT);
                    }
                });
        awaitLoaders(STRATEGY_CLASS, 1);
    }

    @Test
    void storeAndNameServerAreReplacedNodeByNodeWithoutALoss() throws Exception {
        underLoad(
                "T-parts-replaced",
                () -> {
                    replaceInEachNode(STORE, ".r1");
                    for (int i = 1; i <= REPLACEMENTS; i++) {
                        replaceInEachNode(NAME_SERVER, ".r" + i);
                    }
                });
        // Hazelcast may keep a reference to the previous class loader until the next replacement.
        awaitLoaders(NAME_SERVER_CLASS, 2);
        for (String part : List.of(STORE, NAME_SERVER)) {
            doAndAwaitLogs(
                    "of the installation is used",
                    () -> {
                        for (String node : nodes()) {
                            Files.delete(replacement(node, part));
                        }
                    });
            cluster.awaitInSync(TIMEOUT);
        }
        awaitLoaders(STORE_CLASS, 1);
    }

    /**
     * Replaces a bundle on one node at a time, and waits for all replicas to be in sync in between.
     */
    private void replaceInEachNode(String part, String qualifier) throws IOException {
        Path jar = jarIn(installation.resolve("bundles/30-waystation"), part);
        for (String node : nodes()) {
            String line = part + " 999.0.0" + qualifier + " is used";
            copy(jar, qualifier, replacement(node, part));
            await().until(() -> lines(node, line) > 0);
            cluster.awaitInSync(TIMEOUT);
        }
    }

    private Path replacement(String node, String part) {
        return directory.resolve("cluster").resolve(node).resolve("plugins").resolve(part + ".jar");
    }

    private List<String> nodes() {
        return cluster.status().nodes().stream().map(NodeStatus::node).toList();
    }

    @Test
    void withoutThePluginReadsSucceedAndWritesAreRefused() throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServers()))) {
            Producer producer =
                    client.producer(
                            ProducerOptions.group("P").timeoutMs(PlannedLoad.SEND_TIMEOUT_MS));
            producer.send(Message.of(REMOVAL_TOPIC, "before").withOrderingKey("key"));
            Path aside = directory.resolve("aside.jar");
            doAndAwaitLogs(REMOVED_LOG, () -> Files.move(plugin, aside));
            // Wait for the master to step down. It does not do so immediately, because it first
            // attempts a hand-over to another replica.
            await().until(this::hasNoMaster);

            assertEquals(List.of("before"), stored(client, REMOVAL_TOPIC));
            try (Waystation hasty = Waystation.connect(ClientOptions.of(cluster.nameServers()))) {
                Producer refused = hasty.producer(ProducerOptions.group("P").timeoutMs(3_000));
                // A send that times out may still have been stored, so keep sending until the
                // broker refuses explicitly.
                await().until(() -> !refusalOf(refused).mayHaveHappened());
            }

            Files.move(aside, plugin);
            producer.send(Message.of(REMOVAL_TOPIC, "after").withOrderingKey("key"));
            assertEquals(List.of("before", "after"), stored(client, REMOVAL_TOPIC));
        }
    }

    private static WaystationException refusalOf(Producer producer) {
        return assertThrows(
                WaystationException.class,
                () -> producer.send(Message.of(REMOVAL_TOPIC, "meanwhile")));
    }

    /**
     * Returns whether every replica responds and none is master. An unresponsive replica could
     * still be master.
     */
    private boolean hasNoMaster() {
        return cluster.status()
                .replicas()
                .noneMatch(replica -> replica.isMaster() || replica.isSilent());
    }

    /**
     * Sends messages synchronously while the given action runs, and checks that every send
     * succeeded and is stored in order.
     */
    private void underLoad(String topic, Change change) throws Exception {
        AtomicBoolean ended = new AtomicBoolean();
        List<String> acknowledged = new ArrayList<>();
        ConcurrentLinkedQueue<WaystationException> failures = new ConcurrentLinkedQueue<>();
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServers()))) {
            Producer producer =
                    client.producer(
                            ProducerOptions.group("P").timeoutMs(PlannedLoad.SEND_TIMEOUT_MS));
            Thread load =
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int i = 0; !ended.get(); i++) {
                                    String body = "message " + i;
                                    try {
                                        producer.send(
                                                Message.of(topic, body).withOrderingKey("key"));
                                        acknowledged.add(body);
                                    } catch (WaystationException e) {
                                        failures.add(e);
                                    }
                                }
                            });
            try {
                change.apply();
            } finally {
                ended.set(true);
                load.join();
            }
            assertEquals(
                    List.of(), List.copyOf(failures), "sends that failed despite a long timeout");
            assertEquals(acknowledged, stored(client, topic));
        }
    }

    /** Returns the bodies in queue order, without the duplicates that retries cause. */
    private static List<String> stored(Waystation client, String topic) {
        return PlannedLoad.stored(client, topic).stream().distinct().toList();
    }

    /**
     * Copies a bundle jar to the target path atomically, and sets the qualifier of the copy's
     * {@code Bundle-Version}.
     */
    private void copy(Path jar, String qualifier, Path target) throws IOException {
        Path next =
                Files.copy(jar, directory.resolve("next.jar"), StandardCopyOption.REPLACE_EXISTING);
        try (FileSystem content = FileSystems.newFileSystem(next)) {
            Path file = content.getPath("META-INF/MANIFEST.MF");
            Manifest manifest;
            try (InputStream in = Files.newInputStream(file)) {
                manifest = new Manifest(in);
            }
            manifest.getMainAttributes()
                    .put(new Attributes.Name("Bundle-Version"), "999.0.0" + qualifier);
            try (OutputStream out = Files.newOutputStream(file)) {
                manifest.write(out);
            }
        }
        Files.move(
                next, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private interface Change {
        void apply() throws IOException;
    }

    /**
     * Runs the given action and waits until every node has logged a new occurrence of the given
     * line.
     */
    private void doAndAwaitLogs(String line, Change change) throws IOException {
        Map<String, Long> before = new HashMap<>();
        List<String> nodes = nodes();
        nodes.forEach(node -> before.put(node, lines(node, line)));
        change.apply();
        for (String node : nodes) {
            await().until(() -> lines(node, line) > before.getOrDefault(node, 0L));
        }
    }

    private long lines(String node, String text) {
        try (Stream<String> lines =
                Files.lines(
                        directory.resolve("cluster").resolve(node).resolve("log/waystation.log"))) {
            return lines.filter(line -> line.contains(text)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitLoaders(String className, int max) {
        for (NodeStatus node : cluster.status().nodes()) {
            await().untilAsserted(() -> {
                long loaders = loadersOf(className, node);
                assertTrue(loaders >= 1 && loaders <= max, () -> node.node() + ": " + loaders);
            });
        }
    }

    /**
     * Returns the number of a node's class loaders that still hold the class after a garbage
     * collection.
     */
    private static long loadersOf(String className, NodeStatus node) throws Exception {
        jcmd(node.pid(), "GC.run");
        return jcmd(node.pid(), "VM.classloaders", "show-classes")
                .lines()
                .filter(line -> line.strip().endsWith(className))
                .count();
    }

    private static String jcmd(long pid, String... command) throws Exception {
        List<String> all = new ArrayList<>();
        all.add(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString());
        all.add(Long.toString(pid));
        all.addAll(List.of(command));
        Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), out);
        return out;
    }

    private static Path jarIn(Path parent, String name) throws IOException {
        try (Stream<Path> jars = Files.list(parent)) {
            Optional<Path> found = jars.filter(jar -> jar.toString().contains(name)).findAny();
            return found.orElseThrow();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100));
    }
}
