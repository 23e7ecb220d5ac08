package io.waystation.system.drill;

import static io.waystation.system.server.NodeKind.WARM;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.Locations;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A cluster with the plugins for OpenWire, AMQP and STOMP, on free ports. Thread-safe. */
public final class QueuePlugins implements AutoCloseable {
    public static final List<String> PROTOCOLS = List.of("openwire", "amqp", "stomp");

    private static @Nullable QueuePlugins shared;

    private final TestCluster cluster;
    private final Map<String, Integer> firstPorts = new ConcurrentHashMap<>();

    /** Starts a cluster, and installs the plugins as an administrator does. */
    public QueuePlugins(TestCluster cluster) {
        this(cluster, _ -> {});
    }

    private QueuePlugins(TestCluster cluster, Consumer<Path> homePreparation) {
        this.cluster = cluster;
        try {
            for (String node : cluster.cluster().plan().nodeNames()) {
                choosePorts(node, cluster.home(node));
                homePreparation.accept(cluster.home(node));
            }
            cluster.start();
            cluster.setUpAdministrator();
            installAt(cluster.cluster().plan().nodeNames().getFirst());
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns a standalone node that runs until the JVM ends. */
    public static synchronized QueuePlugins shared() {
        if (shared == null) {
            shared = new QueuePlugins(TestCluster.standalone(WARM, Map.of())).keepUntilExit();
        }
        return shared;
    }

    /** Starts node processes whose heap, and with it their direct memory, has a given size. */
    public static QueuePlugins withHeap(TestCluster processes, int heapMiB) {
        return new QueuePlugins(processes, home -> limitHeap(home, heapMiB));
    }

    /** Keeps the cluster and its files until the JVM ends, and returns this object. */
    public QueuePlugins keepUntilExit() {
        cluster.keepData();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        return this;
    }

    /** Installs the plugins at a node's site. Each site has its own plugins. */
    public void installAt(String node) {
        PROTOCOLS.forEach(name ->
                cluster.commandAsAdministratorAt(node, "plugin", "install", "protocol-" + name));
        awaitOpen(node);
    }

    public TestCluster cluster() {
        return cluster;
    }

    /** Returns a protocol's port on the node n1. */
    public int port(String protocol) {
        return port(protocol, "n1");
    }

    public int port(String protocol, String node) {
        return Objects.requireNonNull(firstPorts.get(node)) + PROTOCOLS.indexOf(protocol);
    }

    /** Waits until a node listens for all three protocols. */
    public void awaitOpen(String node) {
        for (String protocol : PROTOCOLS) {
            Awaitility.await()
                    .atMost(TestCluster.LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            new Socket(InetAddress.getLoopbackAddress(), port(protocol, node))
                                    .close());
        }
    }

    private void choosePorts(String node, Path home) {
        firstPorts.put(node, FreePorts.allocate(PROTOCOLS.size()));
        String ports =
                PROTOCOLS.stream()
                        .map(name -> name + "@" + port(name, node))
                        .collect(Collectors.joining(","));
        try {
            Files.writeString(
                    home.resolve("etc/waystation.properties"),
                    "\nprotocol.ports = " + ports + "\n",
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void limitHeap(Path home, int heapMiB) {
        try {
            String shipped = Files.readString(Locations.installation().resolve("etc/jvm.options"));
            Files.writeString(
                    home.resolve("etc/jvm.options"), shipped + "\n-Xmx" + heapMiB + "m\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
