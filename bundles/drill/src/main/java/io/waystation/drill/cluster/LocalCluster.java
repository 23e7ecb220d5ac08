package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.apiclient.LocalTrust;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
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
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A cluster of node processes on this machine, with all its files in one directory. Methods that
 * change the cluster block until the change is complete, report progress meanwhile, and fail after
 * their timeout.
 *
 * <p>Not thread-safe, except for {@link #status}. A file lock keeps two processes from changing the
 * same cluster at once.
 */
public final class LocalCluster implements AutoCloseable {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(80);

    /**
     * The timeout for a killed process to exit. A process that is blocked on a slow disk exits only
     * when its I/O completes.
     */
    private static final Duration KILL_TIMEOUT = Duration.ofMinutes(3);

    /** Short, because a partitioned node never responds. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    private static final int SECRET_BYTES = 16;

    private final Path directory;
    private final NodeStarter launcher;
    private final Awaiter awaiter;
    private final StatusReader reader;

    private volatile ClusterFile file;
    private @Nullable NetworkLinks links;
    private @Nullable SiteControl sites;

    private LocalCluster(
            Path directory, ClusterFile file, NodeStarter launcher, Consumer<String> progress) {
        this.directory = directory;
        this.file = file;
        this.launcher = launcher;
        awaiter = new Awaiter(progress);
        reader = newReader(POLL_TIMEOUT);
    }

    private StatusReader newReader(Duration timeout) {
        return newReader(file.nameServers(), timeout);
    }

    private StatusReader newReader(String nameServers, Duration timeout) {
        return new StatusReader(
                nameServers, file.nodes().getFirst()::clientKeys, clientTls(), timeout);
    }

    /**
     * Creates a cluster without starting it: allocates ports and writes the nodes' settings.
     *
     * @param directory the cluster's directory, which is created if absent
     * @param program {@code bin/waystation} of the installation whose code the nodes run
     * @param progress receives progress messages for the user
     * @throws ClusterException if the directory already contains a cluster
     */
    public static LocalCluster create(
            Path directory, ClusterPlan plan, Path program, Consumer<String> progress) {
        return create(directory, plan, OptionalInt.empty(), program, progress);
    }

    /**
     * Creates a cluster like {@link #create}, whose nodes another starter runs. Unless they are
     * processes, only this object knows whether they are running.
     */
    public static LocalCluster create(
            Path directory, ClusterPlan plan, NodeStarter starter, Consumer<String> progress) {
        return create(
                directory, plan, OptionalInt.empty(), _ -> ClusterNode.LOOPBACK, starter, progress);
    }

    /** Creates a cluster like {@link #create}, with consecutive ports from a chosen one. */
    public static LocalCluster create(
            Path directory,
            ClusterPlan plan,
            OptionalInt firstPort,
            Path program,
            Consumer<String> progress) {
        return create(
                directory,
                plan,
                firstPort,
                name -> ClusterNode.LOOPBACK,
                onLoopback(program),
                progress);
    }

    /**
     * Creates a cluster like {@link #create}, with a network namespace for each node. The
     * namespaces last until this object is closed. This process routes traffic between them and
     * must run in a namespace of its own.
     *
     * @throws ClusterException if the directory already contains a cluster, or the namespaces
     *     cannot be created
     */
    public static LocalCluster createInNamespaces(
            Path directory, ClusterPlan plan, Path program, Consumer<String> progress) {
        Namespaces network = new Namespaces(plan.nodeNames());
        NodeLauncher launcher = NodeLauncher.detached(program, network::commandPrefix);
        LocalCluster cluster =
                create(directory, plan, OptionalInt.empty(), network::host, launcher, progress);
        cluster.links = network;
        return cluster;
    }

    private static NodeLauncher onLoopback(Path program) {
        return NodeLauncher.detached(program, name -> List.of());
    }

    private static LocalCluster create(
            Path directory,
            ClusterPlan plan,
            OptionalInt chosenPort,
            Function<String, String> host,
            NodeStarter launcher,
            Consumer<String> progress) {
        if (exists(directory)) {
            throw new ClusterException("A cluster already exists in " + directory);
        }
        boolean isLinked = plan.sites() != SiteLayout.ONE;
        int portsPerNode = ClusterNode.FIXED_PORTS + plan.groups() + (isLinked ? 1 : 0);
        int firstPort = FreePorts.allocate(plan.nodeNames().size() * portsPerNode, chosenPort);
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        List<ClusterNode> nodes = new ArrayList<>();
        for (String name : plan.nodeNames()) {
            int port = firstPort + nodes.size() * portsPerNode;
            nodes.add(new ClusterNode(name, directory.resolve(name), host.apply(name), port));
        }
        ClusterFile file = new ClusterFile(plan, HexFormat.of().formatHex(secret), nodes);
        nodes.forEach(node -> node.createHome(file.settingsOf(node)));
        if (isLinked) {
            SharedLinkKey.create(directory);
        }
        file.write(directory);
        return new LocalCluster(directory, file, launcher, progress);
    }

    /**
     * Returns the network links between the nodes, through which partitions are injected. They use
     * the nodes' network namespaces if there are any, otherwise TCP relays. Call this method before
     * the nodes first start. The links are closed with this object.
     */
    public NetworkLinks links() {
        return links(Duration.ZERO);
    }

    /** Like {@link #links()}; the first call sets the relays' delay in each direction. */
    public NetworkLinks links(Duration latency) {
        if (links == null) {
            links = new Relays(file.nodes(), latency);
        }
        return links;
    }

    /**
     * Returns the {@link SiteControl} for the cluster's two sites. It is closed with this object.
     * Call this method before the nodes first start.
     */
    public SiteControl sites() {
        return sites(SiteControl.LATENCY);
    }

    /** Like {@link #sites()}; the first call sets the delay between the sites in each direction. */
    public SiteControl sites(Duration latency) {
        if (sites == null) {
            sites = new SiteControl(file, latency);
        }
        return sites;
    }

    /** Returns the home directory of a node. */
    public Path home(String name) {
        return file.node(name).home();
    }

    /** Returns whether a directory contains a cluster. */
    public static boolean exists(Path directory) {
        return Files.exists(ClusterFile.in(directory));
    }

    /**
     * Opens the cluster in a directory.
     *
     * @throws ClusterException if the directory contains no cluster
     */
    public static LocalCluster open(Path directory, Path program, Consumer<String> progress) {
        return open(directory, onLoopback(program), progress);
    }

    /** Opens a cluster like {@link #open}, whose nodes another starter runs. */
    public static LocalCluster open(
            Path directory, NodeStarter starter, Consumer<String> progress) {
        return new LocalCluster(directory, ClusterFile.read(directory), starter, progress);
    }

    public ClusterPlan plan() {
        return file.plan();
    }

    /** Returns the name server addresses, separated by {@code ;} as clients expect. */
    public String nameServers() {
        return file.nameServers();
    }

    /** Returns the console URL of a node that is ready; empty if it has no console. */
    public Optional<String> consoleUrl(String name) {
        return NodeLauncher.consoleUrl(file.node(name).output());
    }

    /**
     * Starts the nodes that are not running, and waits until all nodes are ready and every group
     * has a writable master that clients find through any name server.
     */
    public void start(Duration timeout) {
        start(file.nodes().stream().map(ClusterNode::name).toList(), timeout);
        awaitMasters(timeout);
        if (plan().sites() != SiteLayout.ONE) {
            awaiter.await(timeout, new LinkProbe(file)::problem);
        }
        awaitRoutes(timeout);
    }

    /** Starts each named node that is not running, and waits until all named nodes are ready. */
    public void start(List<String> names, Duration timeout) {
        try (ClusterLock lock = new ClusterLock(directory)) {
            names.stream().map(file::node).filter(node -> !node.isRunning()).forEach(this::launch);
            awaitReady(names.stream().map(file::node).toList(), timeout);
        }
    }

    /**
     * Starts an additional node, which joins through the first node, and waits until every running
     * node that has a console is connected to it. The new node has no replica and is not a
     * controller voter. The settings of the other nodes are unchanged.
     *
     * @return the name of the new node
     * @throws ClusterException if the cluster has two sites, or consists of standalone nodes (the
     *     {@code single} strategy); on timeout, after which the node keeps trying to join
     */
    public String add(Duration timeout) {
        return add(OptionalInt.empty(), timeout);
    }

    /** Adds a node like {@link #add(Duration)}, with consecutive ports from a chosen one. */
    public String add(OptionalInt firstPort, Duration timeout) {
        if (plan().sites() != SiteLayout.ONE) {
            throw new ClusterException(
                    "Adding a node is not supported in a local cluster with two sites");
        }
        if (plan().strategy().equals(ClusterPlan.SINGLE)) {
            throw new ClusterException(
                    "Nodes with the single strategy are standalone and cannot be joined");
        }
        String name = ClusterPlan.node(file.nodes().size());
        try (ClusterLock lock = new ClusterLock(directory)) {
            int port = FreePorts.allocate(ClusterNode.FIXED_PORTS + plan().groups(), firstPort);
            Path home = directory.resolve(name);
            ClusterNode node = new ClusterNode(name, home, ClusterNode.LOOPBACK, port);
            node.createHome(file.settingsOfJoining(node));
            file = file.withAddedNode(node);
            launch(node);
            try {
                awaitReady(List.of(file.node(name)), timeout);
            } catch (ClusterException e) {
                throw new JoinProbe(file, name).withAdvice(e);
            }
        }
        new JoinProbe(file, name).await(awaiter, timeout);
        return name;
    }

    /**
     * Waits until every broker group has a master with enough in-sync replicas to accept writes.
     *
     * @return the cluster status at that moment; a master may have changed since
     */
    public ClusterStatus awaitMasters(Duration timeout) {
        Availability availability = new Availability(plan());
        ClusterStatus[] latest = {status()};
        awaiter.await(
                timeout,
                () -> {
                    latest[0] = status();
                    return availability.notWritable(latest[0]);
                });
        return latest[0];
    }

    /** Waits until every group has a master and all its replicas are in sync. */
    public void awaitInSync(Duration timeout) {
        Availability availability = new Availability(plan());
        awaiter.await(timeout, () -> availability.notInSync(status()));
    }

    /**
     * Waits until all replicas of a group have the same state: offsets, timers, half messages,
     * retry counts and topics. Clients should have stopped changing the state.
     *
     * @throws ClusterException if the states still differ after the timeout; the message lists each
     *     replica's digest
     */
    public void awaitSameState(String group, Duration timeout) {
        awaiter.await(
                timeout,
                () -> {
                    Map<String, String> digests = reader.stateDigests(status().replicas(group));
                    boolean isSame =
                            !digests.containsValue("") && Set.copyOf(digests.values()).size() == 1;
                    return isSame ? "" : "states of " + group + " differ: " + digests;
                });
    }

    /**
     * Sends SIGKILL to a node and waits until it has exited.
     *
     * @throws ClusterException if the node is not running
     */
    public void kill(String name) {
        try (ClusterLock lock = new ClusterLock(directory)) {
            running(name).kill();
            awaitExit(List.of(file.node(name)), KILL_TIMEOUT);
        }
    }

    /** Suspends a node's process with SIGSTOP. */
    public void pause(String name) {
        running(name).pause();
    }

    /** Resumes a node with SIGCONT after {@link #pause}. */
    public void resume(String name) {
        running(name).resume();
    }

    /** Stops a node with SIGTERM if it is running, starts it, and waits until it is ready. */
    public void restart(String name, Duration timeout) {
        try (ClusterLock lock = new ClusterLock(directory)) {
            terminate(List.of(file.node(name)));
            launch(file.node(name));
            awaitReady(List.of(file.node(name)), timeout);
        }
    }

    /**
     * Restarts the nodes one at a time, and waits before each restart until every replica is in
     * sync.
     *
     * @param timeout the timeout of each step
     */
    public void restartRolling(Duration timeout) {
        for (ClusterNode node : file.nodes()) {
            awaitInSync(timeout);
            awaiter.report("restarting " + node.name());
            restart(node.name(), timeout);
        }
        awaitInSync(timeout);
    }

    /** Sends SIGKILL to all nodes and waits until they have exited. */
    public void killAll() {
        killAll(file.nodes().stream().map(ClusterNode::name).toList());
    }

    /** Sends SIGKILL to several nodes at once, and waits until they have exited. */
    public void killAll(List<String> names) {
        try (ClusterLock lock = new ClusterLock(directory)) {
            List<ClusterNode> nodes = names.stream().map(file::node).toList();
            nodes.forEach(LocalCluster::kill);
            awaitExit(nodes, KILL_TIMEOUT);
        }
    }

    /** Stops a node with SIGTERM, and sends SIGKILL if it has not exited after 80 s. */
    public void stop(String name) {
        try (ClusterLock lock = new ClusterLock(directory)) {
            terminate(List.of(file.node(name)));
        }
    }

    /**
     * Stops all nodes like {@link #stop(String)}. No successor remains, so none waits for clients.
     */
    public void stop() {
        try (ClusterLock lock = new ClusterLock(directory)) {
            file.nodes().stream()
                    .filter(ClusterNode::isRunning)
                    .forEach(ClusterNode::skipClientWait);
            terminate(file.nodes());
        }
    }

    /** Queries the current status of all nodes. Thread-safe. */
    public ClusterStatus status() {
        return reader.read(file);
    }

    /** Like {@link #status()}, but gives each replica this long to respond. */
    public ClusterStatus status(Duration timeout) {
        try (StatusReader patient = newReader(timeout)) {
            return patient.read(file);
        }
    }

    /**
     * Returns the controller leader according to the first node that reports one, or an empty
     * string if no node does.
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
                    // This node's API is unreachable, so try the next node.
                }
            }
        }
        return "";
    }

    /**
     * Transfers a broker group's master role to a node, retrying until the transfer succeeds or the
     * timeout expires.
     */
    public void handOver(String group, String node, Duration timeout) {
        awaiter.await(
                timeout,
                () -> {
                    try (ApiClient api = file.node(node).api(plan())) {
                        String path = "/broker-groups/" + group + "/hand-over";
                        JsonNode _ = api.post(path, Map.of("to", node));
                        return "";
                    } catch (ApiException e) {
                        return group + " is not handed over to " + node + ": " + e.getMessage();
                    }
                });
    }

    /**
     * Rebalances the masters across the nodes, retrying until they are balanced or the timeout
     * expires. All nodes must be running.
     */
    public void rebalanceMasters(Duration timeout) {
        ClusterNode node = file.nodes().getFirst();
        awaiter.await(
                timeout,
                () -> {
                    try (ApiClient api = node.api(plan())) {
                        if (api.get("/balance").isEmpty()) {
                            return "";
                        }
                        JsonNode _ = api.post("/balance", Map.of());
                        return "one node was master of more groups than others";
                    } catch (ApiException e) {
                        return "masters are not balanced: " + e.getMessage();
                    }
                });
    }

    /**
     * Configures the broker groups to keep accepting writes when only one availability zone is
     * left. It calls the cluster repair API, which sets {@code minZones} for each group.
     */
    public void prepareForZoneLoss(Duration timeout) {
        awaiter.await(
                timeout,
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

    /** Returns client TLS options that use TLS whenever any node has it enabled. */
    public TlsOptions clientTls() {
        return new LocalTrust(
                        file.nodes().stream().map(node -> node.home().resolve("data")).toList())
                .clientTls();
    }

    /** Returns whether a node's name server responds and lists a topic. */
    public boolean nameServerListsTopic(String topic, String name) {
        try (Waystation client =
                Waystation.connect(
                        ClientOptions.of(file.node(name).nameServer()).tls(clientTls()))) {
            return client.admin().topics().contains(topic);
        } catch (WaystationException unreachable) {
            return false;
        }
    }

    private StartedNode running(String name) {
        ClusterNode node = file.node(name);
        StartedNode process = node.process();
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
        file = file.with(node.with(launcher.start(node.name(), node.home(), node.output())));
        file.write(directory);
    }

    private void terminate(List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            if (node.process() != null) {
                node.process().terminate();
            }
        }
        try {
            awaitExit(nodes, STOP_TIMEOUT);
        } catch (ClusterException hanging) {
            awaiter.report(hanging.getMessage() + ": killed");
            nodes.forEach(LocalCluster::kill);
            awaitExit(nodes, KILL_TIMEOUT);
        }
    }

    private void awaitReady(List<ClusterNode> nodes, Duration timeout) {
        awaiter.await(timeout, () -> describePending(nodes, NodeLauncher::isReady, "ready"));
    }

    /** A client picks its name server at random, and each learns of a master at its own time. */
    private void awaitRoutes(Duration timeout) {
        for (ClusterNode node : file.nodes()) {
            if (node.isWitness() || node.state() != ProcessState.RUNNING) {
                continue;
            }
            try (StatusReader nameServer = newReader(node.nameServer(), POLL_TIMEOUT)) {
                awaiter.await(timeout, () -> nameServer.routeProblem(plan()));
            }
        }
    }

    private void awaitExit(List<ClusterNode> nodes, Duration timeout) {
        awaiter.await(timeout, () -> describePending(nodes, node -> !node.isRunning(), "ended"));
    }

    private static String describePending(
            List<ClusterNode> nodes, Predicate<ClusterNode> done, String state) {
        List<String> pending = nodes.stream().filter(done.negate()).map(ClusterNode::name).toList();
        return pending.isEmpty() ? "" : "not " + state + " yet: " + String.join(", ", pending);
    }

    /** Releases the connections, relays and namespaces of this object. The nodes keep running. */
    @Override
    public void close() {
        reader.close();
        if (sites != null) {
            sites.close();
        }

        if (links != null) {
            links.close();
        }
    }

    List<ClusterNode> nodes() {
        return file.nodes();
    }
}
