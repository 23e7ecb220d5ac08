package io.waystation.simulation.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.Topology;
import io.waystation.nameserver.LocalNameServer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The in-process nodes of one test: a node, a cluster or several sites. The first letter of a
 * node's name is its site. The nodes of a site share a name server, which outlives their restarts.
 * Subclasses add the actions of their subject. Only one thread may add or remove nodes.
 */
public class EmbeddedNodes implements AutoCloseable {
    public static final String GROUP = "g1";

    /** Settings that keep a store's files small, so that disk images are cheap. */
    public static final Map<String, String> SMALL_FILES =
            Map.of(
                    "store.segment.bytes", "1MB",
                    "store.state.bytesMax", "64MB",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.fileBytes", "262144");

    // The offsets of a node's ports. Each further broker group takes the port after the last.
    public static final int TRANSPORT = 0;
    public static final int LINK = 1;
    public static final int PROTOCOL = 2;
    public static final int BROKER = 5;

    private static final int GROUPS_MAX = 8;
    private static final long WAIT_S = Long.getLong("waystation.waitS", 90);

    /** The numbers have equal length, so that no node id is a prefix of another instance's. */
    private static final AtomicInteger INSTANCES = new AtomicInteger(1_000);

    /** Keeps node ids unique in the process, as SOFAJRaft requires. */
    private final String idSuffix = "-" + INSTANCES.incrementAndGet();

    private final Path directory;
    private final Map<String, String> commonSettings;
    private final Partitions network = new Partitions();
    private final Map<Character, LocalNameServer> nameServers = new ConcurrentHashMap<>();
    private final ReservedPorts ports = new ReservedPorts();
    private final Map<String, Integer> firstPorts = new ConcurrentHashMap<>();
    private final Map<String, EmbeddedNode> nodesByName = new ConcurrentSkipListMap<>();
    private final List<TcpRelay> relays = new CopyOnWriteArrayList<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private volatile Function<Character, NodeTls> nameServerTls = _ -> NodeTls.disabled();

    public EmbeddedNodes(Path directory, Map<String, String> commonSettings) {
        this.directory = directory;
        this.commonSettings = commonSettings;
    }

    /** Returns the settings of a standalone node, which the caller may modify. */
    public Map<String, String> standaloneSettings(String name) {
        Map<String, String> settings = new HashMap<>(commonSettings);
        settings.put("node.id", id(name));
        settings.put("broker.group", GROUP);
        settings.put("broker.vipChannel", "false");
        settings.put("nameserver.port", nameServerOf(name).endpoint().replaceFirst(".*:", ""));
        settings.put("broker.port", Integer.toString(port(name, BROKER)));
        settings.put("transport.port", Integer.toString(port(name, TRANSPORT)));
        settings.put("dr.port", Integer.toString(port(name, LINK)));
        return settings;
    }

    /**
     * Returns the settings of a node in a {@code sync} cluster whose files list all nodes.
     *
     * @param groups the comma-separated broker groups, which all nodes host
     */
    public Map<String, String> listedSettings(String name, List<String> all, String groups) {
        Map<String, String> settings = standaloneSettings(name);
        settings.put("nameserver.list", nameServerOf(name).endpoint());
        settings.put("cluster.secret", "the-secret-of-cluster-" + id(all.getFirst()));
        settings.put("broker.strategy", "sync");
        settings.put("broker.groups", placed(groups, all));
        settings.put(
                "cluster.nodes",
                all.stream()
                        .map(each -> id(each) + "@" + address(each, TRANSPORT))
                        .collect(Collectors.joining(",")));
        return settings;
    }

    /**
     * Returns the settings that the setup wizard writes, which name only this node and the first of
     * its site. The first node hosts the groups.
     */
    public Map<String, String> joinedSettings(String name, String groups) {
        String first = name.charAt(0) + "1";
        Map<String, String> settings =
                listedSettings(name, Stream.of(first, name).distinct().toList(), groups);
        settings.put("broker.groups", placed(groups, List.of(first)));
        settings.put("broker.minInSync", "auto");
        settings.put("controller.voters", id(first));
        return settings;
    }

    private String placed(String groups, List<String> members) {
        return groups.replaceAll(
                "[^,]+",
                members.stream().map(this::id).collect(Collectors.joining("+", "$0@", "")));
    }

    /** Creates a node without starting it, in place of any stopped node of that name. */
    public EmbeddedNode create(String name, Map<String, String> settings) throws IOException {
        return create(name, directory.resolve(name), settings, network);
    }

    public EmbeddedNode create(
            String name, Path home, Map<String, String> settings, Partitions links)
            throws IOException {
        nodesByName.put(
                name,
                new EmbeddedNode(
                        home, settings, nameServerOf(name), links, line -> log(name, line)));
        return node(name);
    }

    public void start(String name) throws Exception {
        assertEquals(Optional.empty(), node(name).start(Duration.ZERO));
    }

    public void remove(String name) throws Exception {
        nodesByName.remove(name).stop();
    }

    public String id(String name) {
        return name + idSuffix;
    }

    public EmbeddedNode node(String name) {
        return nodesByName.get(name);
    }

    /** Returns the names of all nodes in alphabetical order. */
    public List<String> names() {
        return List.copyOf(nodesByName.keySet());
    }

    /** Creates the site's first administrator, and returns a client that is signed in. */
    public NodeApi createAdministrator(String name) throws IOException {
        Path code = node(name).data().resolve("setup-code");
        return node(name).api().setUp(Files.readString(code).strip());
    }

    /** Returns the network between the nodes of each site. */
    public Partitions network() {
        return network;
    }

    public int port(String name, int offset) {
        return firstPorts.computeIfAbsent(name, _ -> ports.reserve(BROKER + GROUPS_MAX)) + offset;
    }

    /** Makes the next node of this name use other ports, as a new machine would. */
    protected void forgetPorts(String name) {
        firstPorts.remove(name);
    }

    public String address(String name, int offset) {
        return "127.0.0.1:" + port(name, offset);
    }

    public String brokerAddress(String name) {
        return address(name, BROKER);
    }

    public String linkAddress(String name) {
        return address(name, LINK);
    }

    /** Opens a relay to a node's link port, through which a test can cut the link between sites. */
    protected TcpRelay relayTo(String name) throws IOException {
        relays.add(new TcpRelay(port(name, LINK)));
        return relays.getLast();
    }

    public LocalNameServer nameServerOf(String name) {
        return nameServers.computeIfAbsent(name.charAt(0), this::startNameServer);
    }

    private LocalNameServer startNameServer(char site) {
        LocalNameServer server =
                new LocalNameServer(
                        ComponentRuntime.proxy(
                                NodeTls.class,
                                (_, method, arguments) ->
                                        ComponentRuntime.forward(
                                                method, nameServerTls.apply(site), arguments)));
        server.expect(() -> topologyAt(site).groups().keySet());
        return server;
    }

    /** The shared name server stands in for that of the site's first running node. */
    private Topology topologyAt(char site) {
        return runningAt(site)
                .flatMap(node -> node.service(ClusterTopology.class).stream())
                .map(ClusterTopology::current)
                .findFirst()
                .orElse(Topology.EMPTY);
    }

    /** Makes the name servers follow one node's TLS mode and certificate. */
    protected void secureNameServers(NodeTls tls) {
        nameServerTls = _ -> tls;
    }

    /** Makes each name server use {@link BorrowedTls} from the nodes of its site. */
    protected void lendCertificatesToNameServers() {
        nameServerTls = site -> new BorrowedTls(() -> runningAt(site));
    }

    private Stream<EmbeddedNode> runningAt(char site) {
        return nodesByName.entrySet().stream()
                .filter(each -> each.getKey().charAt(0) == site)
                .map(Map.Entry::getValue)
                .filter(EmbeddedNode::isRunning);
    }

    /** Records a line of a node's log, and prints it if it reports a problem. Thread-safe. */
    public void log(String name, String line) {
        log.add(name + " " + line);
        if (line.startsWith("WARN") || line.startsWith("ERROR")) {
            System.out.printf("%tT.%<tL %s %s%n", System.currentTimeMillis(), id(name), line);
        }
    }

    public boolean hasLogged(String name, String start) {
        return log.stream().anyMatch(line -> line.startsWith(name + " " + start));
    }

    /** Waits for a condition, and fails with the nodes' log if it does not come true. */
    public void await(String description, Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        String last = "";
        while (System.nanoTime() - deadlineNs < 0) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (RuntimeException e) {
                if (!meansNotYet(e)) {
                    throw e;
                }
                last = e.toString();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        throw new AssertionError(
                "Timed out waiting for %s. %s%n%s"
                        .formatted(description, last, String.join("\n", log)));
    }

    /** Returns whether {@link #await} continues after its condition has thrown this exception. */
    protected boolean meansNotYet(RuntimeException failure) {
        return false;
    }

    @Override
    public void close() {
        nodesByName.values().forEach(EmbeddedNode::isolate);
        try {
            for (TcpRelay relay : relays) {
                relay.close();
            }
            for (EmbeddedNode node : nodesByName.values()) {
                node.stop();
            }
        } catch (Exception e) {
            throw new IllegalStateException("Failed to stop a node", e);
        } finally {
            nameServers.values().forEach(LocalNameServer::close);
            ports.close();
        }
    }
}
