package io.waystation.simulation.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.embedded.Partitions;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientAccess;
import io.waystation.spi.access.ClientPort;
import io.waystation.spi.access.ClientPorts;
import io.waystation.spi.protocol.ProtocolProvider;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.tls.NodeTls;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Whole nodes on loopback that serve a protocol plugin: one standalone node, or a {@code sync}
 * cluster with the broker group {@link #GROUP}. Nodes are numbered from 0. Not thread-safe.
 */
public final class Gateways implements AutoCloseable {
    public static final String GROUP = "g1";

    private static final AtomicInteger INSTANCES = new AtomicInteger();
    private static final long WAIT_S = 90;
    private static final int BROKER = 0;
    private static final int TRANSPORT = 4;
    private static final int PROTOCOL = 5;

    private volatile NodeTls nameServerTls = NodeTls.disabled();
    private final LocalNameServer nameServer =
            new LocalNameServer(
                    (NodeTls)
                            Proxy.newProxyInstance(
                                    NodeTls.class.getClassLoader(),
                                    new Class<?>[] {NodeTls.class},
                                    (_, method, arguments) ->
                                            method.invoke(nameServerTls, arguments)));
    private final Partitions partitions = new Partitions();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, Runnable> uninstall = new HashMap<>();
    private final Supplier<? extends ProtocolProvider> plugins;
    private final String protocol;

    /** Keeps node ids unique in the process, as SOFAJRaft requires. */
    private final String idSuffix = "-p" + INSTANCES.incrementAndGet();

    private @Nullable NodeApi administrator;

    /**
     * Starts the nodes, and waits until they listen and the group has a master.
     *
     * @param plugins creates the plugin for each start of a node and each replacement
     * @param settings further node settings; {@code broker.groups} takes only names, and places
     *     them on all nodes
     */
    public Gateways(
            Path directory,
            int count,
            String protocol,
            Supplier<? extends ProtocolProvider> plugins,
            Map<String, String> settings)
            throws Exception {
        this.plugins = plugins;
        this.protocol = protocol;
        for (int i = 0; i < count; i++) {
            ports.add(FreePorts.allocate(PROTOCOL + 1));
        }
        for (int i = 0; i < count; i++) {
            String id = id(i);
            Map<String, String> all = settings(i);
            all.putAll(settings);
            String members =
                    IntStream.range(0, count).mapToObj(this::id).collect(Collectors.joining("+"));
            all.computeIfPresent(
                    "broker.groups", (_, names) -> names.replaceAll("[^,]+", "$0@" + members));
            nodes.add(
                    new EmbeddedNode(
                            directory.resolve("n" + i),
                            all,
                            nameServer,
                            partitions,
                            line -> log.add(id + " " + line)));
            start(i);
        }
        for (int i = 0; i < count; i++) {
            awaitState(i, ClientPort.State.LISTENING);
        }
        int unused = master();
        if (count > 1) {
            await(
                    "all replicas",
                    () -> nameServer.registry().replicas(new GroupName(GROUP)).size() == count);
        }
    }

    private String id(int node) {
        return "n" + node + idSuffix;
    }

    private Map<String, String> settings(int node) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", id(node));
        settings.put("broker.group", GROUP);
        settings.put("broker.vipChannel", "false");
        settings.put("nameserver.port", nameServer().substring(nameServer().indexOf(':') + 1));
        settings.put("broker.port", Integer.toString(ports.get(node) + BROKER));
        settings.put("transport.port", Integer.toString(ports.get(node) + TRANSPORT));
        settings.put("protocol.ports", protocol + "@" + port(node));
        settings.put("store.segment.bytes", "16MB");
        settings.put("store.state.bytesMax", "64MB");
        settings.put("store.journal.firstFileBytes", "65536");
        if (ports.size() > 1) {
            List<Integer> all = IntStream.range(0, ports.size()).boxed().toList();
            settings.put("nameserver.list", nameServer());
            settings.put("cluster.secret", "secret-of-this-cluster");
            settings.put("broker.strategy", "sync");
            settings.put("broker.groups", GROUP);
            settings.put(
                    "cluster.nodes",
                    all.stream()
                            .map(each -> id(each) + "@127.0.0.1:" + (ports.get(each) + TRANSPORT))
                            .collect(Collectors.joining(",")));
        }
        return settings;
    }

    /** Starts a stopped node and installs the plugin. Does not wait for its port. */
    public void start(int node) throws Exception {
        assertEquals(Optional.empty(), node(node).start(Duration.ZERO));
        install(node);
    }

    /**
     * Simulates the loss of a node. Its plugin's connections are drained first, unlike in a crash.
     */
    public void kill(int node) throws Exception {
        node(node).kill();
    }

    /** Cuts a node's links to the other nodes, until {@link #heal}. Its clients still reach it. */
    public void partition(int node) {
        IntStream.range(0, nodes.size())
                .filter(other -> other != node)
                .forEach(other -> partitions.cut(new NodeId(id(node)), new NodeId(id(other))));
    }

    public void heal() {
        partitions.heal();
    }

    /** Installs a new instance of the plugin. */
    public void install(int node) {
        uninstall.put(node, node(node).install(ProtocolProvider.class, plugins.get()));
    }

    /** Removes the plugin, and returns when its connections are closed. */
    public void uninstall(int node) {
        Objects.requireNonNull(uninstall.remove(node)).run();
    }

    public EmbeddedNode node(int node) {
        return nodes.get(node);
    }

    /** Returns the plugin's port on 127.0.0.1. */
    public int port(int node) {
        return ports.get(node) + PROTOCOL;
    }

    /** Returns the remoting port of {@link #GROUP} on 127.0.0.1. */
    public int brokerPort(int node) {
        return ports.get(node) + BROKER;
    }

    /** Makes the name server follow a node's TLS mode and certificate. */
    public void secureNameServer(int node) {
        nameServerTls = tls(node);
    }

    /** Returns {@code host:port} for remoting clients; see {@link #secureNameServer}. */
    public String nameServer() {
        return nameServer.endpoint();
    }

    /** Returns the routes, which all nodes share. */
    public RouteRegistry routes() {
        return nameServer.registry();
    }

    /** Waits until a running node is routed as the master, and returns it. */
    public int master() throws Exception {
        AtomicInteger found = new AtomicInteger();
        await(
                "a master",
                () -> {
                    List<String> masters =
                            nameServer.registry().replicas(new GroupName(GROUP)).stream()
                                    .filter(route -> route.brokerId() == 0)
                                    .map(route -> route.node().value())
                                    .toList();
                    found.set(
                            IntStream.range(0, nodes.size())
                                    .filter(i -> node(i).isRunning() && masters.contains(id(i)))
                                    .findFirst()
                                    .orElse(-1));
                    return found.get() >= 0;
                });
        return found.get();
    }

    /**
     * Waits until all replicas are in sync, so that the group accepts writes and survives a loss.
     */
    public void awaitInSync() throws Exception {
        await(
                "the in-sync replicas",
                () ->
                        node(0).api().get("/broker-groups").path(0).path("inSync").size()
                                == nodes.size());
    }

    /** Returns the API of node 0, signed in as an administrator whom the first call creates. */
    public NodeApi administrator() throws IOException {
        if (administrator == null) {
            administrator =
                    node(0).api()
                            .setUp(Files.readString(node(0).data().resolve("setup-code")).strip());
        }
        return administrator;
    }

    public void createTopic(String name, int queues) throws Exception {
        JsonNode unused =
                node(master()).api().post("/topics", Map.of("name", name, "queues", queues));
    }

    public void createGroup(String name, int retriesMax, boolean isOrdered) throws Exception {
        JsonNode unused =
                node(master())
                        .api()
                        .post(
                                "/groups",
                                Map.of(
                                        "name",
                                        name,
                                        "retriesMax",
                                        retriesMax,
                                        "ordered",
                                        isOrdered));
    }

    /**
     * Adds a client user, and waits until all nodes know it.
     *
     * @param topics permissions by name or pattern, such as {@code * -> PUB|SUB}
     */
    public void addUser(
            String accessKey,
            String secretKey,
            Map<String, String> topics,
            Map<String, String> groups)
            throws Exception {
        JsonNode unused =
                administrator()
                        .post(
                                "/client-users",
                                Map.of(
                                        "accessKey",
                                        accessKey,
                                        "secretKey",
                                        secretKey,
                                        "topics",
                                        topics,
                                        "groups",
                                        groups));
        awaitRules(rules -> rules.users().containsKey(accessKey));
    }

    /** Turns access control on, which needs a user. */
    public void enforceAccessControl() throws Exception {
        JsonNode unused = administrator().post("/access-control", Map.of("on", true));
        awaitRules(AccessRules::isOn);
    }

    private void awaitRules(Predicate<AccessRules> condition) throws Exception {
        await(
                "the access rules",
                () ->
                        nodes.stream()
                                .filter(EmbeddedNode::isRunning)
                                .allMatch(
                                        node ->
                                                condition.test(
                                                        node.service(ClientAccess.class)
                                                                .orElseThrow()
                                                                .rules())));
    }

    /** Returns a node's TLS service. The setting {@code tls.mode} enables it from the start. */
    public NodeTls tls(int node) {
        return node(node).service(NodeTransport.class).orElseThrow().tls();
    }

    /** Waits until a node's port is in a state. */
    public void awaitState(int node, ClientPort.State state) throws Exception {
        await(
                "the state " + state,
                () ->
                        node(node).service(ClientPorts.class).orElseThrow().ports().stream()
                                .anyMatch(
                                        port ->
                                                port.protocol().equals(protocol)
                                                        && port.state() == state));
    }

    /** Waits for a condition, and fails with the nodes' log if it does not come true. */
    public void await(String description, Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!condition.call()) {
            assertTrue(
                    System.nanoTime() - deadlineNs < 0,
                    () -> "Waited for " + description + "\n" + String.join("\n", log));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    @Override
    public void close() {
        nodes.forEach(EmbeddedNode::isolate);
        try {
            for (EmbeddedNode node : nodes) {
                node.stop();
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            nameServer.close();
        }
    }
}
