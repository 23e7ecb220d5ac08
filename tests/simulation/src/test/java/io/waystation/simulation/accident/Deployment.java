package io.waystation.simulation.accident;

import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.SharedLinkKey;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.BorrowedTls;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.embedded.Partitions;
import io.waystation.spi.site.SiteConfiguration;
import io.waystation.wire.net.RemotingOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The embedded nodes under test, arranged as a {@link Layout} describes, and the network between
 * them. Only one thread may modify a deployment.
 */
final class Deployment implements AutoCloseable {
    static final String GROUP = "g1";

    /**
     * The settings that all nodes share. They keep files small, so that disk images are cheap and a
     * few messages fill a segment or journal.
     */
    static final Map<String, String> COMMON_SETTINGS =
            Map.of(
                    "broker.vipChannel", "false",
                    "broker.group", GROUP,
                    "store.segment.bytes", "1048576",
                    "store.state.bytesMax", "67108864",
                    "store.tail.bytes", "4194304",
                    "store.lmdb.intervalMs", "200",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.fileBytes", "262144",
                    "store.journal.recycledFiles", "1",
                    "dr.startupWaitMs", "2000");

    private enum Port {
        BROKER,
        SECOND_GROUP,
        TRANSPORT,
        LINK
    }

    /** The start of a {@link Link} that both sites use. */
    private static final String ANY_SITE = "*";

    /** The route from a node, or from all nodes of a site, to a node. */
    private record Link(String from, String to) {}

    final Layout layout;

    private final Path directory;
    private final String idSuffix;
    private final Transcript transcript;
    private final Partitions partitions = new Partitions();
    private final Map<String, LocalNameServer> nameServers = new HashMap<>();
    private final Map<String, Integer> firstPorts = new ConcurrentHashMap<>();
    private final Map<String, EmbeddedNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<Link, TcpRelay> relays = new HashMap<>();
    private final Set<Link> partitionedSites = new HashSet<>();
    private volatile RemotingOptions clientOptions = new RemotingOptions();
    private Duration elapsed = Duration.ZERO;

    /**
     * Creates the nodes without starting them.
     *
     * @param idSuffix a suffix that keeps node ids unique in the process, as SOFAJRaft requires
     */
    Deployment(
            Layout layout,
            Path directory,
            String idSuffix,
            Supplier<SharedLinkKey> linkKey,
            Transcript transcript)
            throws IOException {
        this.layout = layout;
        this.directory = directory;
        this.idSuffix = idSuffix;
        this.transcript = transcript;
        layout.nodes()
                .forEach(node -> firstPorts.put(node, FreePorts.allocate(Port.values().length)));
        for (String name : layout.nodes()) {
            nameServers.computeIfAbsent(Layout.siteOf(name), this::newNameServer);
            Map<String, String> settings = settings(name, layout.shape() == Layout.Shape.GROWN);
            if (layout.shape() == Layout.Shape.PAIRED) {
                settings.put("node.zone", Layout.siteOf(name));
                settings.put("broker.minInSync", "1");
            } else if (layout.hasTwoSites()) {
                settings.putAll(linkSettings(name, linkKey.get()));
            }
            create(name, directory.resolve(name), settings);
        }
    }

    private LocalNameServer newNameServer(String site) {
        return layout.isAdministered()
                ? new LocalNameServer(new BorrowedTls(() -> running(site).stream().map(this::node)))
                : new LocalNameServer();
    }

    private void create(String name, Path home, Map<String, String> settings) throws IOException {
        nodes.put(
                name,
                new EmbeddedNode(
                        home,
                        settings,
                        nameServers.get(Layout.siteOf(name)),
                        partitions,
                        line -> transcript.log(name, line)));
    }

    /** Creates a standalone node on a new machine, in place of any stopped node of that name. */
    EmbeddedNode addMachine(String name) throws IOException {
        firstPorts.put(name, FreePorts.allocate(Port.values().length));
        Map<String, String> settings = packagedSettings(name);
        settings.put("node.id", name + idSuffix);
        // It shares the site's name server, where it must not appear as the group's master.
        settings.remove("broker.group");
        create(name, Files.createTempDirectory(directory, name), settings);
        node(name).setClockOffset(elapsed);
        return node(name);
    }

    void remove(String name) throws Exception {
        nodes.remove(name).stop();
    }

    /**
     * Starts a new node that can become the witness, and returns its link address. Both sites use
     * that address, so a partition between the node and one site cuts off both.
     */
    String addWitness(String name) throws Exception {
        firstPorts.put(name, FreePorts.allocate(Port.values().length));
        nameServers.computeIfAbsent(Layout.WITNESS, _ -> new LocalNameServer());
        Map<String, String> settings = settings(name, false);

        settings.put("node.roles", "nameserver");
        create(name, directory.resolve(name), settings);
        Optional<String> unused = start(name, Duration.ZERO);
        return route(ANY_SITE, name);
    }

    /**
     * Makes a site reach the other one through relays again. A new pairing stores the nodes' own
     * addresses, which the test could not partition.
     */
    void routeThroughRelays(String site) throws IOException {
        List<String> peers = new ArrayList<>();
        for (String peer : layout.brokers()) {
            peers.add(Layout.siteOf(peer) + "@" + route(site, peer));
        }
        node(running(layout.nodes(site)).getFirst())
                .changeSites(old -> old.with(SiteConfiguration.NODES, String.join(",", peers)));
    }

    /**
     * Rewrites the settings files of a cluster that grew from one node, so that each file lists all
     * nodes. Restoring a backup requires this.
     */
    void listAllNodes() throws IOException {
        if (layout.shape() == Layout.Shape.GROWN) {
            for (String name : layout.nodes()) {
                node(name).configure(settings(name, false));
            }
        }
    }

    /** Returns the settings of a new installation, with the ports and file sizes of this test. */
    Map<String, String> packagedSettings(String node) {
        String nameServer = nameServers.get(Layout.siteOf(node)).endpoint();
        Map<String, String> settings = new HashMap<>(COMMON_SETTINGS);
        settings.put("nameserver.port", nameServer.substring(nameServer.indexOf(':') + 1));
        settings.put("broker.port", Integer.toString(port(node, Port.BROKER)));
        settings.put("transport.port", Integer.toString(port(node, Port.TRANSPORT)));
        settings.put("dr.port", Integer.toString(port(node, Port.LINK)));
        return settings;
    }

    private Map<String, String> settings(String node, boolean hasJoined) {
        Map<String, String> settings = packagedSettings(node);
        settings.put("node.id", node + idSuffix);
        if (layout.isStandalone() || node.startsWith(Layout.WITNESS)) {
            return settings;
        }
        List<String> members = layout.nodes(Layout.siteOf(node));
        List<String> known = members;
        if (hasJoined) {
            // Use the settings that the setup and join commands would write, which name only the
            // first node and this node.
            members = members.subList(0, 1);
            known = Stream.of(members.getFirst(), node).distinct().toList();
            settings.put("broker.minInSync", "1");
            if (known.size() > 1) {
                settings.put("controller.voters", members.getFirst() + idSuffix);
            }
        }
        settings.put("nameserver.list", nameServers.get(Layout.siteOf(node)).endpoint());
        settings.put("cluster.secret", "secret-of-site-" + Layout.siteOf(node));
        settings.put("broker.strategy", layout.strategy());
        settings.put(
                "cluster.nodes",
                known.stream()
                        .map(each -> each + idSuffix + "@" + address(port(each, Port.TRANSPORT)))
                        .collect(Collectors.joining(",")));
        settings.put(
                "broker.groups",
                members.stream()
                        .map(each -> each + idSuffix)
                        .collect(Collectors.joining("+", GROUP + "@", "")));
        return settings;
    }

    private Map<String, String> linkSettings(String node, SharedLinkKey key) throws IOException {
        Map<String, String> settings = new HashMap<>();

        settings.put("dr.tls.keystore", key.keyStore().toString());
        settings.put("dr.tls.passwordFile", key.passwordFile().toString());
        if (node.equals(Layout.WITNESS)) {
            settings.put("dr.site", "witness");
            settings.put("node.roles", "nameserver");
            return settings;
        }
        List<String> peers = new ArrayList<>();
        for (String peer : layout.brokers()) {
            peers.add(Layout.siteOf(peer) + "@" + route(node, peer));
        }
        settings.put("dr.nodes", String.join(",", peers));
        settings.put("dr.site", Layout.siteOf(node));
        settings.put("node.zone", Layout.siteOf(node));
        settings.put("dr.primary", "a");
        if (layout.shape() == Layout.Shape.WITNESS) {
            settings.put("dr.witness", route(node, Layout.WITNESS));
        }
        return settings;
    }

    private String route(String from, String to) throws IOException {
        if (Layout.siteOf(from).equals(Layout.siteOf(to))) {
            return address(port(to, Port.LINK));
        }
        Link link = new Link(from, to);
        if (!relays.containsKey(link)) {
            relays.put(link, new TcpRelay(port(to, Port.LINK)));
            if (isPartitioned(link)) {
                block(relays.get(link));
            }
        }
        return address(relays.get(link).port());
    }

    private int port(String node, Port port) {
        return firstPorts.get(node) + List.of(Port.values()).indexOf(port);
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    String brokerAddress(String node) {
        return address(port(node, Port.BROKER));
    }

    /** Sets the trust and the keys of later connections. */
    void secureClients(RemotingOptions options) {
        clientOptions = options;
    }

    RawClient connect(String node, int timeoutMs) throws Exception {
        return new RawClient(brokerAddress(node), timeoutMs, clientOptions);
    }

    EmbeddedNode node(String name) {
        return nodes.get(name);
    }

    /** Returns the names of all nodes, including the witnesses that were added. */
    List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    /** Returns the API of a site's first running node. */
    NodeApi api(String site) {
        List<String> names = layout.nodes(site);
        return node(running(names).stream().findFirst().orElse(names.getFirst())).api();
    }

    /** Returns the running nodes of a site, including those that have joined. */
    List<String> running(String site) {
        return running(names().stream().filter(name -> name.startsWith(site)).toList());
    }

    List<String> running(List<String> names) {
        return names.stream().filter(name -> node(name).isRunning()).toList();
    }

    /**
     * Starts a node unless it is running. Returns the error message if the node refuses to start.
     */
    Optional<String> start(String name, Duration brokerDelay) throws Exception {
        if (node(name).isRunning()) {
            return Optional.empty();
        }
        Optional<String> refusal = node(name).start(brokerDelay);
        refusal.ifPresent(message -> transcript.note(name + " does not start: " + message));
        return refusal;
    }

    /**
     * Starts the nodes concurrently, because each waits for its peers. Nodes that join a cluster
     * start one at a time.
     */
    void startAll() throws Exception {
        List<Callable<Optional<String>>> starts = new ArrayList<>();
        names().forEach(node -> starts.add(() -> start(node, Duration.ZERO)));
        int atOnce = layout.shape() == Layout.Shape.GROWN ? 1 : starts.size();
        try (ExecutorService threads = Executors.newFixedThreadPool(atOnce)) {
            for (Future<Optional<String>> start : threads.invokeAll(starts)) {
                start.get().ifPresent(refusal -> fail(refusal));
            }
        }
    }

    /** Stops all nodes without a hand-over, and advances their clocks. */
    void stopFor(Duration time) throws Exception {
        elapsed = elapsed.plus(time);
        nodes.values().forEach(EmbeddedNode::isolate);
        for (EmbeddedNode node : nodes.values()) {
            node.stop();
            node.setClockOffset(elapsed);
        }
    }

    /** Kills nodes at the same instant. */
    void kill(List<String> names) throws Exception {
        names.forEach(name -> node(name).isolate());
        Set<String> ends = new HashSet<>(names);
        layout.sites().stream().filter(site -> running(site).isEmpty()).forEach(ends::add);
        relays.forEach(
                (link, relay) -> {
                    if (ends.contains(link.from) || ends.contains(link.to)) {
                        block(relay);
                    }
                });
        for (String name : names) {
            node(name).kill();
        }
        relays.forEach(
                (link, relay) -> {
                    if ((ends.contains(link.from) || ends.contains(link.to))
                            && !isPartitioned(link)) {
                        relay.reset();
                        relay.release();
                    }
                });
    }

    /**
     * Cuts the network between two nodes of a cluster, or between two sites. The site names are a,
     * b and w (the witness).
     */
    void partition(String first, String second) {
        if (Layout.siteOf(first).equals(Layout.siteOf(second))) {
            partitions.cut(node(first).id(), node(second).id());
            return;
        }
        partitionedSites.addAll(List.of(new Link(first, second), new Link(second, first)));
        relays.forEach(
                (link, relay) -> {
                    if (isPartitioned(link)) {
                        block(relay);
                    }
                });
    }

    private boolean isPartitioned(Link link) {
        if (link.from.equals(ANY_SITE)) {
            return partitionedSites.stream().anyMatch(cut -> cut.to.equals(Layout.WITNESS));
        }
        return partitionedSites.contains(
                new Link(Layout.siteOf(link.from), Layout.siteOf(link.to)));
    }

    private static void block(TcpRelay relay) {
        Stream.of(TcpRelay.Direction.values()).forEach(relay::hold);
        relay.reset();
    }

    /** Restores all network links and resumes all stalled disks. */
    void heal() {
        partitions.heal();
        partitionedSites.clear();
        relays.values().forEach(TcpRelay::release);
        nodes.values().forEach(EmbeddedNode::resumeDisk);
    }

    @Override
    public void close() throws IOException {
        nodes.values().forEach(EmbeddedNode::isolate);
        for (TcpRelay relay : relays.values()) {
            relay.close();
        }
        try {
            for (EmbeddedNode node : nodes.values()) {
                node.stop();
            }
        } catch (Exception e) {
            throw new IOException("Failed to stop a node", e);
        } finally {
            nameServers.values().forEach(LocalNameServer::close);
        }
    }
}
