package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A temporary cluster of one broker group for an application's tests. Its methods block, and throw
 * if they fail. Not thread-safe, except for {@link #close}.
 */
public final class ServedCluster implements AutoCloseable {
    private static final String GROUP = "g1";
    private static final int QUEUES = 4;

    private final LocalCluster cluster;
    private final Path directory;
    private final Duration timeout;
    private final List<String> killed = new ArrayList<>();
    private @Nullable ApiClient api;
    private boolean isClosed;

    /** Takes over a cluster that has not started, and its directory. */
    public ServedCluster(LocalCluster cluster, Path directory, Duration timeout) {
        this.cluster = cluster;
        this.directory = directory;
        this.timeout = timeout;
    }

    /** Starts the nodes with gRPC and HTTP, and returns their addresses as {@code NAME=VALUE}. */
    public String start(Path installation) {
        List<String> names = cluster.plan().nodeNames();
        int firstPort = FreePorts.allocate(2 * names.size());
        List<String> grpc = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            addProtocols(cluster.home(names.get(i)), installation, firstPort + 2 * i);
            grpc.add(ClusterNode.LOOPBACK + ":" + (firstPort + 2 * i));
        }
        cluster.start(timeout);
        cluster.awaitInSync(timeout);
        new Awaiter(_ -> {}).await(timeout, () -> closedPort(firstPort, 2 * names.size()));
        return "nameserver=%s grpc=%s http=http://%s:%d"
                .formatted(
                        cluster.nameServers(),
                        String.join(";", grpc),
                        ClusterNode.LOOPBACK,
                        firstPort + 1);
    }

    private static void addProtocols(Path home, Path installation, int grpcPort) {
        try (Stream<Path> optional = Files.list(installation.resolve("optional-plugins"))) {
            Path plugins = Files.createDirectories(home.resolve("plugins"));
            for (Path jar :
                    optional.filter(file -> file.toString().contains("protocol-http")).toList()) {
                Files.copy(jar, plugins.resolve(jar.getFileName()));
            }
            Files.writeString(
                    home.resolve("etc/waystation.properties"),
                    "\nprotocol.ports = grpc@%d,http@%d\n".formatted(grpcPort, grpcPort + 1),
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new ClusterException("Cannot prepare " + home + ": " + e, e);
        }
    }

    private static String closedPort(int first, int count) {
        for (int port = first; port < first + count; port++) {
            try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                // The protocol's port is open.
            } catch (IOException e) {
                return "port " + port + " is not open";
            }
        }
        return "";
    }

    /** Creates a topic unless it exists, and waits until each running name server has its route. */
    public void createTopic(String name) {
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServers()))) {
            if (!client.admin().topics().contains(name)) {
                int permissions = QueueData.PERM_READ | QueueData.PERM_WRITE;
                client.admin().putTopic(new TopicConfig(name, QUEUES, QUEUES, permissions, false));
            }
        }
        for (String node : cluster.plan().nodeNames()) {
            new Awaiter(_ -> {})
                    .await(
                            timeout,
                            () ->
                                    killed.contains(node)
                                                    || cluster.nameServerListsTopic(name, node)
                                            ? ""
                                            : node + " has no route for " + name);
        }
    }

    /** Kills the master, and returns its node. */
    public String killMaster() {
        if (cluster.plan().nodes() < 3 || !killed.isEmpty()) {
            throw new ClusterException("A failover needs three running nodes");
        }
        cluster.awaitInSync(timeout);
        String master = cluster.awaitMasters(timeout).master(GROUP).orElseThrow().node();
        signOut();
        cluster.kill(master);
        killed.add(master);
        return master;
    }

    /** Starts the killed nodes, and waits until all replicas are in sync. */
    public void restartKilled() {
        if (!killed.isEmpty()) {
            cluster.start(timeout);
            cluster.awaitInSync(timeout);
            killed.clear();
        }
    }

    /** Restarts killed nodes, and deletes all messages that applications have sent. */
    public void reset() {
        restartKilled();
        ApiClient node = api == null ? cluster.api(cluster.plan().nodeNames().getFirst()) : api;
        api = node;
        for (String topic : node.get("/topics?system=true").findValuesAsText("name")) {
            if (!Names.isSystemTopic(topic)) {
                deleteListed(node, topic, "scheduled", "scheduled/discard");
                deleteListed(node, topic, "purge", "purge");
            }
        }
        for (String kinds : List.of("queues", "topics")) {
            for (JsonNode each : node.get("/jms/" + kinds)) {
                if (each.path("depth").asLong() + each.path("scheduled").asLong() > 0) {
                    String name = ApiClient.encoded(each.path("name").asText());
                    JsonNode unused =
                            node.post("/jms/" + kinds + "/-/purge?name=" + name, Map.of());
                }
            }
        }
    }

    private static void deleteListed(
            ApiClient node, String topic, String listing, String deletion) {
        String query = "?name=" + ApiClient.encoded(topic);
        JsonNode found = node.get("/topics/-/" + listing + query);
        if (found.path("messages").asLong() > 0) {
            JsonNode unused =
                    node.post(
                            "/topics/-/" + deletion + query,
                            Map.of("positions", found.path("positions")));
        }
    }

    private void signOut() {
        if (api != null) {
            api.close();
            api = null;
        }
    }

    /** Kills the nodes and deletes the directory. Idempotent. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        // The cluster's own methods would wait for the lock of a start that is in progress.
        List<ProcessHandle> nodes = ProcessHandle.current().children().toList();
        nodes.forEach(ProcessHandle::destroyForcibly);
        nodes.forEach(node -> node.onExit().join());
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new ClusterException("Cannot delete " + directory + ": " + e, e);
        }
    }
}
