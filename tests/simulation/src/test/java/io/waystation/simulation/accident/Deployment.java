package io.waystation.simulation.accident;

import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.drill.cluster.SharedLinkKey;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.simulation.embedded.NodeApi;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The embedded nodes under test, arranged as a {@link Layout} describes, and the network between
 * them. Only one thread may modify a deployment.
 */
final class Deployment extends EmbeddedNodes {
    /**
     * The settings that all nodes share. They keep files small, so that disk images are cheap and a
     * few messages fill a segment or journal.
     */
    static final Map<String, String> COMMON_SETTINGS =
            Map.of(
                    "store.segment.bytes", "1048576",
                    "store.state.bytesMax", "67108864",
                    "store.tail.bytes", "4194304",
                    "store.lmdb.intervalMs", "200",
                    "store.journal.firstFileBytes", "65536",
                    "store.journal.fileBytes", "262144",
                    "store.journal.recycledFiles", "1",
                    "dr.startupWaitMs", "2000");

    /** The start of a {@link Link} that both sites use. */
    private static final String ANY_SITE = "*";

    /** The route from a node, or from all nodes of a site, to a node. */
    private record Link(String from, String to) {}

    final Layout layout;

    private final Path directory;
    private final Transcript transcript;
    private final Map<Link, TcpRelay> relays = new HashMap<>();
    private final Set<Link> partitionedSites = new HashSet<>();
    private volatile RemotingOptions clientOptions = new RemotingOptions();
    private Duration elapsed = Duration.ZERO;

    /** Creates the nodes of a layout that needs no link key, without starting them. */
    Deployment(String layout, Path directory, Transcript transcript) throws IOException {
        this(Layout.parse(layout), directory, () -> fail("One site needs no link key"), transcript);
    }

    /** Creates the nodes without starting them. */
    Deployment(
            Layout layout, Path directory, Supplier<SharedLinkKey> linkKey, Transcript transcript)
            throws IOException {
        super(directory, COMMON_SETTINGS);
        this.layout = layout;
        this.directory = directory;
        this.transcript = transcript;
        if (layout.isAdministered()) {
            lendCertificatesToNameServers();
        }
        for (String name : layout.nodes()) {
            Map<String, String> settings = settings(name, layout.shape() == Layout.Shape.GROWN);
            if (layout.shape() == Layout.Shape.PAIRED) {
                settings.put("node.zone", Layout.siteOf(name));
                settings.put("broker.minInSync", "1");
            } else if (layout.hasTwoSites()) {
                settings.putAll(linkSettings(name, linkKey.get()));
            }
            create(name, settings);
        }
    }

    @Override
    public void log(String name, String line) {
        transcript.log(name, line);
    }

    /** Creates a standalone node on a new machine, in place of any stopped node of that name. */
    EmbeddedNode addMachine(String name) throws IOException {
        forgetPorts(name);
        Map<String, String> settings = standaloneSettings(name);
        // It shares the site's name server, where it must not appear as the group's master.
        settings.remove("broker.group");
        create(name, Files.createTempDirectory(directory, name), settings, network());
        node(name).setClockOffset(elapsed);
        return node(name);
    }

    /**
     * Starts a new node that can become the witness, and returns its link address. Both sites use
     * that address, so a partition between the node and one site cuts off both.
     */
    String addWitness(String name) throws Exception {
        forgetPorts(name);
        Map<String, String> settings = settings(name, false);
        settings.put("node.roles", "nameserver");
        create(name, settings);
        Optional<String> _ = start(name, Duration.ZERO);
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
        Map<String, String> settings = standaloneSettings(node);
        settings.remove("node.id");
        return settings;
    }

    private Map<String, String> settings(String node, boolean hasJoined) {
        if (layout.isStandalone() || node.startsWith(Layout.WITNESS)) {
            return standaloneSettings(node);
        }
        List<String> members = layout.nodes(Layout.siteOf(node));
        Map<String, String> settings =
                hasJoined ? joinedSettings(node, GROUP) : listedSettings(node, members, GROUP);
        if (node.equals(members.getFirst())) {
            // Only the join command writes this setting.
            settings.remove("controller.voters");
        }
        settings.put("broker.strategy", layout.strategy());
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
        settings.put("dr.failoverLoss", "accept");
        if (layout.shape() == Layout.Shape.WITNESS) {
            settings.put("dr.witness", route(node, Layout.WITNESS));
        }
        return settings;
    }

    private String route(String from, String to) throws IOException {
        if (Layout.siteOf(from).equals(Layout.siteOf(to))) {
            return linkAddress(to);
        }
        Link link = new Link(from, to);
        if (!relays.containsKey(link)) {
            relays.put(link, relayTo(to));
            if (isPartitioned(link)) {
                block(relays.get(link));
            }
        }
        return "127.0.0.1:" + relays.get(link).port();
    }

    /** Sets the trust and the keys of later connections. */
    void secureClients(RemotingOptions options) {
        clientOptions = options;
    }

    RawClient connect(String node, int timeoutMs) throws Exception {
        return new RawClient(brokerAddress(node), timeoutMs, clientOptions);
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
        names().forEach(name -> node(name).isolate());
        for (String name : names()) {
            node(name).stop();
            node(name).setClockOffset(elapsed);
        }
    }

    /** Kills nodes at the same instant. */
    void kill(List<String> names) throws Exception {
        names.forEach(name -> node(name).isolate());
        Set<String> ends = new HashSet<>(names);
        layout.sites().stream().filter(site -> running(site).isEmpty()).forEach(ends::add);
        relays.forEach((link, relay) -> {
            if (ends.contains(link.from) || ends.contains(link.to)) {
                block(relay);
            }
        });
        for (String name : names) {
            node(name).kill();
        }
        relays.forEach((link, relay) -> {
            if ((ends.contains(link.from) || ends.contains(link.to)) && !isPartitioned(link)) {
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
            network().cut(node(first).id(), node(second).id());
            return;
        }
        partitionedSites.addAll(List.of(new Link(first, second), new Link(second, first)));
        relays.forEach((link, relay) -> {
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
        network().heal();
        partitionedSites.clear();
        relays.values().forEach(TcpRelay::release);
        names().forEach(name -> node(name).resumeDisk());
    }
}
