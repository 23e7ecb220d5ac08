package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A temporary cluster of one broker group for an application's tests. Its methods block, and throw
 * if they fail. Not thread-safe, except for {@link #close}.
 */
public final class ServedCluster implements AutoCloseable {
    private static final String GROUP = "g1";
    private static final int QUEUES = 4;

    private final ServedPlan plan;
    private final List<Path> plugins;
    private final ServedDirectory directory;
    private final LocalCluster cluster;
    private final Duration timeout;
    private final Awaiter awaiter = new Awaiter(_ -> {});
    private @Nullable ApiClient api;
    private @Nullable MasterRelay relay;
    private boolean hasKilled;
    private boolean isClosed;

    /**
     * Prepares a cluster in a new or empty directory.
     *
     * @param program {@code bin/waystation} of the installation whose code the nodes run
     * @throws IllegalArgumentException if the plan is invalid, or the directory has other files
     */
    public ServedCluster(ServedPlan plan, Path directory, Path program, Duration timeout) {
        ClusterPlan layout = plan.cluster();
        Path optional = program.resolveSibling("../optional-plugins").normalize();
        this.plan = plan;
        this.timeout = timeout;
        this.plugins =
                Stream.concat(Stream.of("protocol-http"), plan.plugins().stream())
                        .map(name -> findPlugin(name, optional))
                        .distinct()
                        .toList();
        this.directory = ServedDirectory.claim(directory);
        NodeLauncher launcher = NodeLauncher.forTests(program);
        cluster = LocalCluster.create(directory, layout, launcher, _ -> {});
    }

    private static Path findPlugin(String name, Path optional) {
        if (name.endsWith(".jar") && Files.isRegularFile(Path.of(name))) {
            return Path.of(name);
        }
        List<String> names = new ArrayList<>();
        try (Stream<Path> jars = Files.list(optional)) {
            for (Path jar : jars.sorted().toList()) {
                names.add(jar.getFileName().toString().replaceAll("^waystation-|-\\d.*", ""));
                if (names.getLast().equals(name)) {
                    return jar;
                }
            }
        } catch (IOException e) {
            throw new ClusterException("Cannot read " + optional + ": " + e, e);
        }
        throw new IllegalArgumentException(
                "The plugin " + name + " is neither an existing .jar nor one of " + names);
    }

    /** Starts the nodes, and returns the addresses of their protocols as {@code NAME=VALUE}. */
    public String start() {
        List<ClusterNode> nodes = cluster.nodes();
        List<String> protocols = protocols();
        int portCount = protocols.size() * nodes.size();
        int firstPort = FreePorts.allocate(portCount);
        Map<String, List<String>> addresses = new LinkedHashMap<>();
        int port = firstPort;
        for (ClusterNode node : nodes) {
            List<String> ports = new ArrayList<>();
            for (String protocol : protocols) {
                addresses
                        .computeIfAbsent(protocol, _ -> new ArrayList<>())
                        .add(ClusterNode.LOOPBACK + ":" + port);
                ports.add(protocol + "@" + port++);
            }
            addPlugins(node.home(), String.join(",", ports));
        }
        cluster.start(timeout);
        cluster.awaitInSync(timeout);
        if (nodes.size() > 1) {
            publishRelay();
        }
        define();
        awaiter.await(timeout, () -> closedPort(firstPort, portCount));
        StringBuilder line = new StringBuilder("nameserver=" + cluster.nameServers());
        addresses.forEach((protocol, all) ->
                line.append(' ')
                        .append(protocol)
                        .append('=')
                        .append(
                                protocol.equals("http")
                                        ? "http://" + all.getFirst()
                                        : String.join(";", all)));
        return line.toString();
    }

    /** Scripts expect the HTTP URL at the end of the line. */
    private List<String> protocols() {
        Stream<String> optional =
                Stream.of("openwire", "amqp", "stomp", "http")
                        .filter(name ->
                                plugins.stream()
                                        .anyMatch(jar ->
                                                jar.getFileName()
                                                        .toString()
                                                        .startsWith(
                                                                "waystation-protocol-"
                                                                        + name
                                                                        + "-")));
        return Stream.concat(Stream.of("grpc"), optional).toList();
    }

    private void addPlugins(Path home, String ports) {
        try {
            Path installed = Files.createDirectories(home.resolve("plugins"));
            for (Path jar : plugins) {
                Files.copy(jar, installed.resolve(jar.getFileName()));
            }
            Files.writeString(
                    home.resolve("etc/waystation.properties"),
                    "\nprotocol.ports = " + ports + "\n",
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new ClusterException("Cannot prepare " + home + ": " + e, e);
        }
    }

    /**
     * Publishes an address that follows the master, because RocketMQ's client would take up to 30 s
     * to ask for another one.
     */
    private void publishRelay() {
        List<Integer> ports = cluster.nodes().stream().map(ClusterNode::brokerPort).toList();
        relay = new MasterRelay(GROUP, ports);
        String address = relay.address();
        api().configure(Map.of("group." + GROUP + ".publishedAddress", address));
        awaitNameServers("publishes " + address, client -> publishes(client, address));
    }

    private static boolean publishes(Waystation client, String address) {
        BrokerData route = client.admin().cluster().brokers().get(GROUP);
        return route != null && address.equals(route.publishedAddress());
    }

    /** The users come first, because the definitions would give them unknown keys. */
    private void define() {
        if (plan.users().isEmpty() && plan.definitions() == null) {
            return;
        }
        try (ApiClient administrator = createAdministrator()) {
            for (Map.Entry<String, String> user : plan.users().entrySet()) {
                JsonNode _ =
                        administrator.post(
                                "/client-users",
                                Map.of("accessKey", user.getKey(), "secretKey", user.getValue()));
            }
            Path file = plan.definitions();
            if (file != null) {
                JsonNode _ = administrator.upload("/definitions", file);
            }
            if (!plan.users().isEmpty()) {
                JsonNode _ = administrator.post("/access-control", Map.of("on", true));
            }
        }
    }

    /** Users and permissions are beyond the role of a node's local user. */
    private ApiClient createAdministrator() {
        ClusterNode node = cluster.nodes().getFirst();
        Path data = node.home().resolve("data");
        Path code = data.resolve("setup-code");
        String password = UUID.randomUUID().toString();
        awaiter.await(timeout, () -> Files.exists(code) ? "" : "there is no setup code");
        try {
            JsonNode _ =
                    api().post(
                                    "/set-up",
                                    Map.of(
                                            "code",
                                            Files.readString(code),
                                            "name",
                                            "admin",
                                            "password",
                                            password));
        } catch (IOException e) {
            throw new ClusterException("Cannot read " + code + ": " + e, e);
        }
        String url = cluster.consoleUrl(node.name()).orElseThrow();
        return ApiClient.local(url, data, "admin", password, timeout);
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
        try (Waystation client = connect(cluster.nameServers())) {
            if (!client.admin().topics().contains(name)) {
                int permissions = QueueData.PERM_READ | QueueData.PERM_WRITE;
                client.admin().putTopic(new TopicConfig(name, QUEUES, QUEUES, permissions, false));
            }
        }
        awaitNameServers("lists " + name, client -> client.admin().topics().contains(name));
    }

    private void awaitNameServers(String subject, Predicate<Waystation> condition) {
        for (ClusterNode node : cluster.nodes()) {
            try (Waystation client = connect(node.nameServer())) {
                awaiter.await(
                        timeout,
                        () ->
                                !node.isRunning() || holds(condition, client)
                                        ? ""
                                        : "waiting until " + node.name() + " " + subject);
            }
        }
    }

    private static boolean holds(Predicate<Waystation> condition, Waystation client) {
        try {
            return condition.test(client);
        } catch (WaystationException unreachable) {
            return false;
        }
    }

    private Waystation connect(String nameServers) {
        Path keys = cluster.nodes().getFirst().clientKeys();
        return Waystation.connect(
                ClientOptions.of(nameServers).credentials(() -> StatusReader.read(keys)));
    }

    /** Kills the master, and returns its node. */
    public String killMaster() {
        if (plan.nodes() < 3 || relay == null || hasKilled) {
            throw new ClusterException("A failover needs three running nodes");
        }
        cluster.awaitInSync(timeout);
        String master = cluster.awaitMasters(timeout).master(GROUP).orElseThrow().node();
        if (api != null) {
            api.close();
            api = null;
        }
        relay.failOver(() -> cluster.kill(master), timeout);
        hasKilled = true;
        return master;
    }

    /** Starts the killed nodes, and waits until all replicas are in sync. */
    public void restartKilled() {
        if (hasKilled && relay != null) {
            cluster.start(timeout);
            relay.awaitOpen();
            cluster.awaitInSync(timeout);
            hasKilled = false;
        }
    }

    /** Restarts killed nodes, and deletes all messages that applications have sent. */
    public void reset() {
        restartKilled();
        new MessageReset(api()).run();
    }

    private ApiClient api() {
        if (api == null) {
            api = cluster.nodes().getFirst().api(cluster.plan());
        }
        return api;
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
        directory.delete();
    }
}
