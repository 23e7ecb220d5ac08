package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.api.ApiClient;
import io.waystation.drill.api.ApiException;
import io.waystation.drill.api.LocalTrust;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A cluster of node processes on this machine, in one folder. What changes it waits until it is
 * done, tells meanwhile what it waits for, and gives up after the time it is given. Not
 * thread-safe, but {@link #status} can be asked by any thread; two processes that change one
 * cluster are kept apart.
 */
public final class LocalCluster implements AutoCloseable {

    private static final Duration STOP_LIMIT = Duration.ofSeconds(40);

    /** A process that waits for a slow disk ends when it has been answered. */
    private static final Duration KILL_LIMIT = Duration.ofMinutes(3);

    private static final int SECRET_BYTES = 16;

    private final Path folder;
    private final Launch launch;
    private final Patience patience;
    private final StatusReader reader;

    private volatile ClusterFile file;
    private @Nullable Cables cables;
    private @Nullable SiteControl sites;

    private LocalCluster(Path folder, ClusterFile file, Launch launch, Consumer<String> progress) {
        this.folder = folder;
        this.file = file;
        this.launch = launch;
        patience = new Patience(progress);
        reader =
                new StatusReader(
                        file.nameServers(), file.nodes().getFirst().clientKeys(), clientTls());
    }

    /**
     * Prepares a cluster whose nodes do not run yet: chooses ports, writes the nodes' settings.
     *
     * @param folder made if absent
     * @param program {@code bin/waystation} of the installation whose code the nodes run
     * @param progress gets lines for the user
     * @throws ClusterException when there is a cluster in the folder
     */
    public static LocalCluster create(
            Path folder, ClusterPlan plan, Path program, Consumer<String> progress) {
        return create(folder, plan, name -> ClusterNode.LOOPBACK, onLoopback(program), progress);
    }

    /**
     * The same with a network namespace for each node, which ends with this object; this process
     * needs one of its own, and is the router between them.
     *
     * @throws ClusterException when no namespaces can be made, too
     */
    public static LocalCluster createApart(
            Path folder, ClusterPlan plan, Path program, Consumer<String> progress) {
        Namespaces network = new Namespaces(plan.nodeNames());
        Launch launch = new Launch(program, network::entrance);
        LocalCluster cluster = create(folder, plan, network::host, launch, progress);
        cluster.cables = network;
        return cluster;
    }

    private static Launch onLoopback(Path program) {
        return new Launch(program, name -> List.of());
    }

    private static LocalCluster create(
            Path folder,
            ClusterPlan plan,
            Function<String, String> host,
            Launch launch,
            Consumer<String> progress) {
        if (exists(folder)) {
            throw new ClusterException("A cluster already exists in " + folder);
        }
        boolean isLinked = plan.sites() != SiteLayout.ONE;
        int portsOfNode = ClusterNode.PORTS_OF_NODE + plan.groups() + (isLinked ? 1 : 0);
        int firstPort = FreePorts.row(plan.nodeNames().size() * portsOfNode);
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        List<ClusterNode> nodes = new ArrayList<>();
        for (String name : plan.nodeNames()) {
            int port = firstPort + nodes.size() * portsOfNode;
            nodes.add(new ClusterNode(name, folder.resolve(name), host.apply(name), port));
        }
        ClusterFile file = new ClusterFile(plan, HexFormat.of().formatHex(secret), nodes);
        nodes.forEach(node -> node.createHome(file.settingsOf(node)));
        if (isLinked) {
            SharedLinkKey.create(folder);
        }
        file.write(folder);
        return new LocalCluster(folder, file, launch, progress);
    }

    /**
     * What the nodes reach each other by: relays, unless they are apart; it ends with this object.
     * Before their first start.
     */
    public Cables cables() {
        if (cables == null) {
            cables = new Relays(file.nodes());
        }
        return cables;
    }

    /**
     * Returns control over the two sites, which ends with this object. Call it before their first
     * start.
     */
    public SiteControl sites() {
        if (sites == null) {
            sites = new SiteControl(file);
        }
        return sites;
    }

    /** Returns the home directory of a node. */
    public Path home(String name) {
        return file.node(name).home();
    }

    /** Whether there is a cluster in a folder. */
    public static boolean exists(Path folder) {
        return Files.exists(ClusterFile.in(folder));
    }

    /**
     * The cluster in a folder.
     *
     * @throws ClusterException when there is none
     */
    public static LocalCluster open(Path folder, Path program, Consumer<String> progress) {
        return new LocalCluster(folder, ClusterFile.read(folder), onLoopback(program), progress);
    }

    public ClusterPlan plan() {
        return file.plan();
    }

    /** The name servers, joined by {@code ;} as clients are given them. */
    public String nameServers() {
        return file.nameServers();
    }

    /**
     * Starts the nodes that do not run, waits until all are ready and every group has a master that
     * takes messages.
     */
    public void start(Duration limit) {
        start(file.nodes().stream().map(ClusterNode::name).toList(), limit);
        awaitMasters(limit);
        if (plan().sites() != SiteLayout.ONE) {
            patience.await(limit, new LinkProbe(file)::missing);
        }
    }

    /** Starts those of these nodes that do not run, and waits until all of these are ready. */
    public void start(List<String> names, Duration limit) {
        try (ClusterLock lock = new ClusterLock(folder)) {
            names.stream().map(file::node).filter(node -> !node.isRunning()).forEach(this::launch);
            awaitReady(names.stream().map(file::node).toList(), limit);
        }
    }

    /**
     * Starts a further node, which joins through the first one, and waits until it is ready. It has
     * no replica and no vote yet, and the others' settings stay as they are.
     *
     * @return its name
     * @throws ClusterException when the strategy is {@code single}: its nodes are alone
     */
    public String add(Duration limit) {
        if (plan().sites() != SiteLayout.ONE) {
            throw new ClusterException(
                    "Adding a node is not supported in a local cluster with two sites");
        }
        if (plan().strategy().equals(ClusterPlan.SINGLE)) {
            throw new ClusterException(
                    "Nodes with the single strategy are standalone and cannot be joined");
        }
        String name = ClusterPlan.node(file.nodes().size());
        try (ClusterLock lock = new ClusterLock(folder)) {
            int port = FreePorts.row(ClusterNode.PORTS_OF_NODE + plan().groups());
            Path home = folder.resolve(name);
            ClusterNode node = new ClusterNode(name, home, ClusterNode.LOOPBACK, port);
            node.createHome(file.settingsOfNew(node));
            file = file.withNew(node);
            launch(node);
            awaitReady(List.of(file.node(name)), limit);
        }
        return name;
    }

    /**
     * Waits until every group has a master with enough replicas in sync to take messages.
     *
     * @return what the nodes said then; by now another may be master
     */
    public ClusterStatus awaitMasters(Duration limit) {
        Availability availability = new Availability(plan());
        ClusterStatus[] seen = {status()};
        patience.await(
                limit,
                () -> {
                    seen[0] = status();
                    return availability.missing(seen[0]);
                });
        return seen[0];
    }

    /** Waits until every group has a master and all its replicas are in sync. */
    public void awaitInSync(Duration limit) {
        Availability availability = new Availability(plan());
        patience.await(limit, () -> availability.notInSync(status()));
    }

    /**
     * Waits until all replicas of a group have the same state: offsets, timers, half messages,
     * retry counts, topics. Nobody should change it any more.
     *
     * @throws ClusterException with what each has, when they still differ after the limit
     */
    public void awaitSameState(String group, Duration limit) {
        patience.await(
                limit,
                () -> {
                    Map<String, String> digests = reader.stateDigests(status().replicas(group));
                    boolean isSame =
                            !digests.containsValue("") && Set.copyOf(digests.values()).size() == 1;
                    return isSame ? "" : "states of " + group + " differ: " + digests;
                });
    }

    /**
     * SIGKILL; returns when it has ended.
     *
     * @throws ClusterException when it does not run
     */
    public void kill(String name) {
        try (ClusterLock lock = new ClusterLock(folder)) {
            running(name).kill();
            awaitEnd(List.of(file.node(name)), KILL_LIMIT);
        }
    }

    /** SIGSTOP: the process stays, and does nothing. */
    public void pause(String name) {
        running(name).signal("STOP");
    }

    /** SIGCONT after {@link #pause}. */
    public void resume(String name) {
        running(name).signal("CONT");
    }

    /** Starts a node, which is stopped first (SIGTERM) if it runs; waits until it is ready. */
    public void restart(String name, Duration limit) {
        try (ClusterLock lock = new ClusterLock(folder)) {
            terminate(List.of(file.node(name)));
            launch(file.node(name));
            awaitReady(List.of(file.node(name)), limit);
        }
    }

    /**
     * Restarts all nodes, one after the other: none before every replica is in sync.
     *
     * @param limit for each step
     */
    public void restartRolling(Duration limit) {
        for (ClusterNode node : file.nodes()) {
            awaitInSync(limit);
            patience.say("restarting " + node.name());
            restart(node.name(), limit);
        }
        awaitInSync(limit);
    }

    /** SIGKILL for all nodes; returns when they have ended. */
    public void killAll() {
        killAll(file.nodes().stream().map(ClusterNode::name).toList());
    }

    /** Sends SIGKILL to several nodes at once, and waits until they have ended. */
    public void killAll(List<String> names) {
        try (ClusterLock lock = new ClusterLock(folder)) {
            List<ClusterNode> nodes = names.stream().map(file::node).toList();
            nodes.forEach(LocalCluster::kill);
            awaitEnd(nodes, KILL_LIMIT);
        }
    }

    /** SIGTERM for a node; SIGKILL when it has not exited after 40 s. */
    public void stop(String name) {
        try (ClusterLock lock = new ClusterLock(folder)) {
            terminate(List.of(file.node(name)));
        }
    }

    /** SIGTERM for all nodes, SIGKILL for those that have not ended after 40 s. */
    public void stop() {
        try (ClusterLock lock = new ClusterLock(folder)) {
            terminate(file.nodes());
        }
    }

    /** What all nodes say now. */
    public ClusterStatus status() {
        return reader.read(file);
    }

    /**
     * The node that leads the controller, as the first says that answers; empty: none, or nobody
     * knows one now.
     */
    public String controllerLeader() {
        for (ClusterNode node : file.nodes()) {
            if (node.state() == ProcessState.RUNNING) {
                try (ApiClient api = node.api(plan())) {
                    for (JsonNode each : api.get("/nodes")) {
                        if (each.path("leader").asBoolean()) {
                            return each.path("id").asText();
                        }
                    }
                } catch (ApiException unreachable) {
                    // Try the next node.
                }
            }
        }
        return "";
    }

    /**
     * Has a group's master give its mastership to another node; again while that does not come
     * about.
     */
    public void handOver(String group, String node, Duration limit) {
        patience.await(
                limit,
                () -> {
                    try (ApiClient api = file.node(node).api(plan())) {
                        String path = "/broker-groups/" + group + "/hand-over";
                        JsonNode unused = api.post(path, Map.of("to", node));
                        return "";
                    } catch (ApiException e) {
                        return group + " is not handed over to " + node + ": " + e.getMessage();
                    }
                });
    }

    /** Spreads masters over the nodes; again while that does not come about. All nodes run. */
    public void spreadMasters(Duration limit) {
        ClusterNode node = file.nodes().getFirst();
        patience.await(
                limit,
                () -> {
                    try (ApiClient api = node.api(plan())) {
                        if (api.get("/balance").isEmpty()) {
                            return "";
                        }
                        JsonNode unused = api.post("/balance", Map.of());
                        return "one node was master of more groups than others";
                    } catch (ApiException e) {
                        return "masters are not balanced: " + e.getMessage();
                    }
                });
    }

    /** Runs the cluster repair, so that groups have {@code minZones} and write on in one zone. */
    public void prepareForZoneLoss(Duration limit) {
        patience.await(
                limit,
                () -> {
                    try (ApiClient api = file.nodes().getFirst().api(plan())) {
                        JsonNode plan =
                                api.post("/cluster/repair", Map.of("belowMinZones", "degrade"));
                        return plan.path("steps").isEmpty() ? "" : "the repair is not complete";
                    } catch (ApiException e) {
                        return "the repair failed: " + e.getMessage();
                    }
                });
    }

    /** Returns client options that follow the TLS mode of the nodes. */
    public TlsOptions clientTls() {
        return new LocalTrust(
                        file.nodes().stream().map(node -> node.home().resolve("data")).toList())
                .clientTls();
    }

    /** Whether a node's name server tells clients of a topic. */
    public boolean tellsOf(String topic, String name) {
        try (Waystation client =
                Waystation.connect(
                        ClientOptions.of(file.node(name).nameServer()).tls(clientTls()))) {
            return client.admin().topics().contains(topic);
        } catch (WaystationException noAnswer) {
            return false;
        }
    }

    private NodeProcess running(String name) {
        ClusterNode node = file.node(name);
        NodeProcess process = node.process();
        if (process == null || !node.isRunning()) {
            throw new ClusterException("Node " + name + " is not running");
        }
        return process;
    }

    private static void kill(ClusterNode node) {
        if (node.process() != null) {
            node.process().kill();
        }
    }

    private void launch(ClusterNode node) {
        file = file.with(node.with(launch.start(node)));
        file.write(folder);
    }

    private void terminate(List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            if (node.process() != null) {
                node.process().signal("TERM");
                // A paused one cannot end.
                node.process().signal("CONT");
            }
        }
        try {
            awaitEnd(nodes, STOP_LIMIT);
        } catch (ClusterException hanging) {
            patience.say(hanging.getMessage() + ": killed");
            nodes.forEach(LocalCluster::kill);
            awaitEnd(nodes, KILL_LIMIT);
        }
    }

    private void awaitReady(List<ClusterNode> nodes, Duration limit) {
        patience.await(limit, () -> those(nodes, Launch::isReady, "ready"));
    }

    private void awaitEnd(List<ClusterNode> nodes, Duration limit) {
        patience.await(limit, () -> those(nodes, node -> !node.isRunning(), "ended"));
    }

    private static String those(List<ClusterNode> nodes, Predicate<ClusterNode> done, String word) {
        List<String> left = nodes.stream().filter(done.negate()).map(ClusterNode::name).toList();
        return left.isEmpty() ? "" : "not " + word + " yet: " + String.join(", ", left);
    }

    /** Lets go of it; its nodes run on. */
    @Override
    public void close() {
        reader.close();
        if (sites != null) {
            sites.close();
        }

        if (cables != null) {
            cables.close();
        }
    }
}
