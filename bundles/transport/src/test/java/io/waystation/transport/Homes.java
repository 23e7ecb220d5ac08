package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcherapi.Machine;
import io.waystation.launcherapi.NodeControl;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs transport components in this process, each with its own home directory on disk. A home is
 * named after its node; {@code n1-copy} is a second home of node {@code n1}, and {@code n1-new} its
 * replacement.
 */
final class Homes implements AutoCloseable {
    /** A separate loopback address, so that outgoing connections cannot occupy the nodes' ports. */
    static final String HOST = "127.0.0.2";

    private final Path root;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Long> clockOffsetsMs = new HashMap<>();
    private final Map<String, TransportComponent> running = new TreeMap<>();
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private final Map<String, String> stopReasons = new ConcurrentHashMap<>();

    Homes(Path root) {
        this.root = root;
    }

    /** Starts a node whose {@code cluster.nodes} lists itself and the given peers. */
    TransportComponent start(String home, String... peers) {
        return start(
                home,
                Stream.concat(Stream.of(home), Stream.of(peers))
                        .map(each -> nodeOf(each) + "@" + address(each))
                        .toList());
    }

    TransportComponent startStandalone(String home) {
        return start(home, List.of());
    }

    private TransportComponent start(String home, List<String> entries) {
        try {
            Files.createDirectories(data(home));
            Files.createDirectories(record(home).getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, Object> values =
                Map.ofEntries(
                        Map.entry("node_id", nodeOf(home)),
                        Map.entry("node_generation", home.endsWith("-new") ? 1 : 0),
                        Map.entry("bind_address", HOST),
                        Map.entry("transport_port", port(home)),
                        Map.entry("cluster_nodes", entries.toArray(String[]::new)),
                        Map.entry("cluster_secret", Cluster.SECRET),
                        Map.entry("data_folder", data(home).toString()),
                        Map.entry("tls_mode", "disabled"));
        TransportComponent.Settings settings =
                (TransportComponent.Settings)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {TransportComponent.Settings.class},
                                (_, method, _) -> values.getOrDefault(method.getName(), ""));
        TransportComponent node =
                new TransportComponent(
                        settings,
                        processOf(home),
                        new SkewedMachine(clockOffsetsMs.getOrDefault(home, 0L)));
        running.put(home, node);
        return node;
    }

    private record SkewedMachine(long offsetMs) implements Machine {
        @Override
        public long wallMs() {
            return System.currentTimeMillis() + offsetMs;
        }

        @Override
        public long monotonicNs() {
            return System.nanoTime();
        }

        @Override
        public long usedBytes(FileStore disk) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int passwordRounds() {
            throw new UnsupportedOperationException();
        }
    }

    private NodeControl processOf(String home) {
        return new NodeControl() {
            @Override
            public void restart() {
                throw new UnsupportedOperationException();
            }

            @Override
            public void skipClientWait() {
                throw new UnsupportedOperationException();
            }

            @Override
            public void reportProblem(String problem) {
                problems.put(home, problem);
            }

            @Override
            public void stopAsDuplicate(String reason) {
                stopReasons.put(home, reason);
            }
        };
    }

    /**
     * Starts n1 as a single-node cluster, then joins n2 and n3 to it, as the {@code setup} and
     * {@code join} commands do.
     */
    void grow() {
        start("n1");
        start("n2", "n1");
        start("n3", "n1");
        for (String node : List.of("n1", "n2", "n3")) {
            await(() -> read(record(node)).chars().filter(c -> c == '@').count() == 2);
        }
    }

    TransportComponent node(String home) {
        return Objects.requireNonNull(running.get(home));
    }

    void stop(String... homes) {
        Stream.of(homes).forEach(home -> Objects.requireNonNull(running.remove(home)).close());
    }

    /** Assigns new ports to the nodes, effective from their next start. */
    void move(String... homes) {
        Stream.of(homes).forEach(home -> ports.put(home, TestPorts.next()));
    }

    void shiftClock(String home, long offsetMs) {
        clockOffsetsMs.put(home, offsetMs);
    }

    void emptyData(String home) throws IOException {
        try (Stream<Path> files = Files.walk(data(home))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        Files.createDirectory(data(home));
    }

    Path data(String home) {
        return root.resolve(home).resolve("data");
    }

    Path record(String home) {
        return root.resolve(home).resolve("etc/cluster.membership");
    }

    String address(String home) {
        return HOST + ":" + port(home);
    }

    int port(String home) {
        return ports.computeIfAbsent(home, _ -> TestPorts.next());
    }

    /** Returns what {@code waystation status} would show as the node's problem. */
    String problem(String home) {
        return problems.getOrDefault(home, "");
    }

    /**
     * Returns the reason for which the node requested its shutdown, or an empty string if it has
     * not.
     */
    String stopReason(String home) {
        return stopReasons.getOrDefault(home, "");
    }

    /** Returns the messages of a node's alarms of the given kind, joined into one string. */
    String alarm(String home, String kind) {
        return String.join(
                "\n",
                node(home).alarms().stream()
                        .filter(alarm -> alarm.kind().equals(kind))
                        .map(ReplicaAlarm::message)
                        .toList());
    }

    private static String nodeOf(String home) {
        return home.replaceAll("-copy|-new", "");
    }

    static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void await(BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs)
                            < RecordingListener.TIMEOUT_S,
                    "timed out");
            LockSupport.parkNanos(2_000_000);
        }
    }

    @Override
    public void close() {
        running.values().forEach(TransportComponent::close);
    }
}
