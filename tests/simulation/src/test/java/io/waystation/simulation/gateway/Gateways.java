package io.waystation.simulation.gateway;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientPort;
import io.waystation.internal.access.ClientPorts;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Whole nodes on loopback that serve a protocol plugin: one standalone node, or a {@code sync}
 * cluster with the broker group {@link #GROUP}. Nodes are numbered from 0. Not thread-safe.
 */
public final class Gateways extends EmbeddedNodes {
    private static final Map<String, String> STORE_SETTINGS =
            Map.of(
                    "store.segment.bytes", "16MB",
                    "store.state.bytesMax", "64MB",
                    "store.journal.firstFileBytes", "65536");

    private final int count;
    private final Map<Integer, Runnable> uninstall = new HashMap<>();
    private final Supplier<? extends ProtocolProvider> plugins;
    private final String protocol;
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
        super(directory, STORE_SETTINGS);
        this.count = count;
        this.plugins = plugins;
        this.protocol = protocol;
        List<String> names = IntStream.range(0, count).mapToObj(Gateways::name).toList();
        Map<String, String> own = new HashMap<>(settings);
        String groups = Objects.requireNonNullElse(own.remove("broker.groups"), GROUP);
        for (int i = 0; i < count; i++) {
            Map<String, String> all =
                    count == 1
                            ? standaloneSettings(name(i))
                            : listedSettings(name(i), names, groups);
            all.put("protocol.ports", protocol + "@" + port(i));
            all.putAll(own);
            create(name(i), all);
            start(i);
        }
        for (int i = 0; i < count; i++) {
            awaitState(i, ClientPort.State.LISTENING);
        }
        int _ = master();
        if (count > 1) {
            await("all replicas", () -> routes().replicas(new GroupName(GROUP)).size() == count);
        }
    }

    private static String name(int node) {
        return "n" + node;
    }

    /** Starts a stopped node and installs the plugin. Does not wait for its port. */
    public void start(int node) throws Exception {
        start(name(node));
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
        IntStream.range(0, count)
                .filter(other -> other != node)
                .forEach(other -> network().cut(node(node).id(), node(other).id()));
    }

    public void heal() {
        network().heal();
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
        return node(name(node));
    }

    /** Returns the plugin's port on 127.0.0.1. */
    public int port(int node) {
        return port(name(node), PROTOCOL);
    }

    /** Returns the remoting port of {@link #GROUP} on 127.0.0.1. */
    public int brokerPort(int node) {
        return port(name(node), BROKER);
    }

    /** Makes the name server follow a node's TLS mode and certificate. */
    public void secureNameServer(int node) {
        secureNameServers(tls(node));
    }

    /** Returns {@code host:port} for remoting clients; see {@link #secureNameServer}. */
    public String nameServer() {
        return nameServerOf(name(0)).endpoint();
    }

    /** Returns the routes, which all nodes share. */
    public RouteRegistry routes() {
        return nameServerOf(name(0)).registry();
    }

    /** Waits until a running node is routed as the master, and returns it. */
    public int master() throws Exception {
        AtomicInteger found = new AtomicInteger();
        await(
                "a master",
                () -> {
                    List<String> masters =
                            routes().replicas(new GroupName(GROUP)).stream()
                                    .filter(route -> route.brokerId() == 0)
                                    .map(route -> route.node().value())
                                    .toList();
                    found.set(
                            IntStream.range(0, count)
                                    .filter(i ->
                                            node(i).isRunning() && masters.contains(id(name(i))))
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
                () -> node(0).api().get("/broker-groups").path(0).path("inSync").size() == count);
    }

    /** The controller may still be electing its first leader. */
    @Override
    protected boolean meansNotYet(RuntimeException failure) {
        return failure instanceof NodeApi.Refused refused
                && refused.body().toString().contains("CONTROLLER_NO_LEADER");
    }

    /** Returns the API of node 0, signed in as an administrator whom the first call creates. */
    public NodeApi administrator() throws IOException {
        if (administrator == null) {
            administrator = createAdministrator(name(0));
        }
        return administrator;
    }

    public void createTopic(String name, int queues) throws Exception {
        JsonNode _ = node(master()).api().post("/topics", Map.of("name", name, "queues", queues));
    }

    public void createGroup(String name, int retriesMax, boolean isOrdered) throws Exception {
        JsonNode _ =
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
        JsonNode _ =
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
        JsonNode _ = administrator().post("/access-control", Map.of("on", true));
        awaitRules(AccessRules::isOn);
    }

    private void awaitRules(Predicate<AccessRules> condition) throws Exception {
        await(
                "the access rules",
                () ->
                        names().stream()
                                .map(this::node)
                                .filter(EmbeddedNode::isRunning)
                                .allMatch(node ->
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
                                .anyMatch(port ->
                                        port.protocol().equals(protocol) && port.state() == state));
    }
}
