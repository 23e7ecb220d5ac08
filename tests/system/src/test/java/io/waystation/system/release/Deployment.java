package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NodeStarter;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.system.drill.MasterRoutes;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.SharedDisk;
import io.waystation.system.warm.WarmNode;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.Credentials;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The node processes of an upgrade test. Each node can run an earlier release or the current one.
 * There are three nodes, or one standalone node if the strategy is {@code single}.
 */
final class Deployment implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(3);
    static final String FIRST = "n1";
    static final String GROUP = "g1";

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);

    /**
     * Matches the log lines in which a node of any release reports that it cannot decode a message
     * or record.
     */
    private static final Pattern UNDECODABLE =
            Pattern.compile(
                    "not understood|this version does not know|newer release|dropped a"
                            + " message|(message|command|record) of (version|kind)");

    /**
     * The nodes' settings. They prevent data from expiring, because recorded fixtures must remain
     * usable at any later date.
     */
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "broker.retention.hours",
                    "0",
                    "broker.transaction.hoursMax",
                    "500000",
                    "broker.timer.daysMax",
                    "36500");

    private final Path directory;
    private final List<WarmNode> warmNodes = new ArrayList<>();
    private Release release;
    private LocalCluster cluster;

    Deployment(Release release, String strategy, int groups, Path directory) {
        this(release, plan(strategy, groups, Map.of()), directory);
    }

    Deployment(Release release, ClusterPlan plan, Path directory) {
        this.directory = directory;
        this.release = release;
        cluster =
                LocalCluster.create(
                        directory,
                        SharedDisk.adapt(plan, directory),
                        release.program(),
                        line -> {});
    }

    /**
     * Returns two single-node sites, with the nodes a1 and b1, that are linked for disaster
     * recovery.
     */
    static Deployment ofTwoSites(Release release, String strategy, Path directory) {
        return new Deployment(release, planOfTwoSites(strategy, Map.of()), directory);
    }

    /** Returns the plan of one site, whose nodes have some additional settings. */
    static ClusterPlan plan(String strategy, int groups, Map<String, String> settings) {
        int nodes = strategy.equals(ClusterPlan.SINGLE) ? 1 : 3;
        return new ClusterPlan(nodes, groups, strategy, withoutExpiry(settings));
    }

    /** Returns the plan of {@link #ofTwoSites}, whose nodes have some additional settings. */
    static ClusterPlan planOfTwoSites(String strategy, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(withoutExpiry(settings));
        // A local cluster would get auto, which releases up to 1.2.0 refuse.
        all.putIfAbsent("broker.minInSync", "1");
        return new ClusterPlan(1, 1, strategy, all, SiteLayout.TWO);
    }

    private static Map<String, String> withoutExpiry(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.putAll(settings);
        return all;
    }

    /**
     * Returns an Awaitility condition factory that ignores exceptions, for retrying during
     * elections and node starts.
     */
    static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .pollInSameThread()
                .ignoreExceptions();
    }

    LocalCluster cluster() {
        return cluster;
    }

    /** Returns the release that was most recently installed on any of the nodes. */
    Release release() {
        return release;
    }

    Path directory() {
        return directory;
    }

    List<String> nodes() {
        return cluster.plan().nodeNames();
    }

    boolean isStandalone() {
        return nodes().size() == 1;
    }

    void start() {
        cluster.start(TIMEOUT);
        cluster.awaitInSync(TIMEOUT);
    }

    /**
     * Starts the stopped nodes in this JVM, with the current build and with clocks that are ahead
     * of the machine's. They cannot be killed or reinstalled.
     */
    void startWithClockOffset(Duration offset) {
        release = Release.CURRENT;
        cluster.close();
        NodeStarter starter =
                (_, home, output) -> {
                    warmNodes.add(new WarmNode(home, output, Map.of(), offset));
                    return warmNodes.getLast();
                };
        cluster = LocalCluster.open(directory, starter, line -> {});
        start();
    }

    /** Restarts one node with the given release, and waits until all replicas are in sync. */
    void install(String node, Release next) {
        release = next;
        reopen();
        cluster.restart(node, TIMEOUT);
        cluster.awaitInSync(TIMEOUT);
    }

    /** Starts some stopped nodes together with the given release. */
    void start(List<String> stopped, Release next) {
        release = next;
        reopen();
        cluster.start(stopped, TIMEOUT);
    }

    /** Stops all nodes, and starts them together with the given release. */
    void installEverywhereAtOnce(Release next) {
        cluster.stop();
        release = next;
        reopen();
        start();
    }

    /**
     * Reopens the {@link LocalCluster}, which reads the program path and the nodes' client keys
     * only when it is opened.
     */
    void reopen() {
        cluster.close();
        cluster = LocalCluster.open(directory, release.program(), line -> {});
    }

    /**
     * Runs a {@code waystation} command on the first node, without retries. The command must
     * succeed.
     */
    String run(String... command) throws IOException, InterruptedException {
        return runAt(nodes().getFirst(), command);
    }

    /**
     * Runs a {@code waystation} command on the given node, without retries. The command must
     * succeed.
     */
    String runAt(String node, String... command) throws IOException, InterruptedException {
        return release.run(directory.resolve(node), command);
    }

    /** Polls a read-only command on the first node until it succeeds. */
    String query(String... command) {
        return queryAt(nodes().getFirst(), command);
    }

    /** Polls a read-only command on a node until it succeeds. */
    String queryAt(String node, String... command) {
        return eventually()
                .atMost(COMMAND_TIMEOUT)
                .until(() -> runAt(node, command), output -> true);
    }

    int featureLevel(String node) throws IOException {
        return TestCluster.JSON
                .readTree(queryAt(node, "cluster", "status", "--json"))
                .required("featureLevel")
                .asInt();
    }

    /** Waits until a node of a cluster reports that all groups have a master and are in sync. */
    void awaitStable(String node) {
        cluster.awaitInSync(TIMEOUT);
        eventually()
                .until(
                        () ->
                                TestCluster.JSON.readTree(
                                        runAt(node, "broker-group", "list", "--json")),
                        TestCluster::areStable);
    }

    /** Waits until all replicas are in sync and every name server routes to the masters. */
    void awaitWritable() {
        cluster.awaitInSync(TIMEOUT);
        MasterRoutes.await(cluster.nameServers(), this::clientOptions, cluster.plan().groups());
    }

    /** Waits until all nodes of a console's site serve a protocol, and returns their ports. */
    List<Integer> awaitProtocolPorts(ConsoleApi api, String protocol) {
        return eventually()
                .alias("the ports of " + protocol)
                .until(
                        () -> listeningPorts(api, protocol),
                        ports -> ports.size() == cluster.plan().nodes());
    }

    private static List<Integer> listeningPorts(ConsoleApi api, String protocol) {
        return api.get("/protocol-ports")
                .valueStream()
                .filter(port -> port.path("protocol").asText().equals(protocol))
                .filter(port -> port.path("state").asText().equals("LISTENING"))
                .map(port -> URI.create("tcp://" + port.path("address").asText()).getPort())
                .toList();
    }

    /** Makes a node the master of a group, unless it already is. */
    void makeMaster(String group, String node) {
        awaitStable(node);
        if (!cluster.status().master(group).orElseThrow().node().equals(node)) {
            Outcome outcome = attempt(node, "broker-group", "hand-over", group, node);
            assertEquals(0, outcome.code(), outcome::toString);
            cluster.awaitInSync(TIMEOUT);
        }
    }

    /**
     * Waits until a dry run of {@code cluster finalize-upgrade} succeeds, and then finalizes the
     * upgrade.
     */
    void finalizeUpgrade(String node) throws IOException, InterruptedException {
        queryAt(node, finalization(node, "--dry-run"));
        runAt(node, finalization(node));
    }

    /** Returns the command that finalizes, with the choices about gRPC and backups. */
    String[] finalization(String node, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("cluster", "finalize-upgrade"));
        String status = queryAt(node, "cluster", "status", "--json");
        if (status.contains("GRPC_NAMESPACES")) {
            command.add("--choose=GRPC_NAMESPACES=separate");
        }
        if (status.contains("BACKUP_ENCRYPTION")) {
            command.add("--choose=BACKUP_ENCRYPTION=optional");
        }
        command.addAll(List.of(options));
        return command.toArray(String[]::new);
    }

    /** Waits until the mirror site is replicating from the primary site. */
    void awaitMirroring() {
        cluster.start(TIMEOUT);
    }

    /** Sets the mode {@code sync}, and waits until the link works in it. */
    void makeLinkSynchronous() throws IOException, InterruptedException {
        run("dr", "set", "mode=sync");
        awaitSynchronousLink();
    }

    void awaitSynchronousLink() {
        eventually()
                .until(
                        () -> TestCluster.JSON.readTree(run("dr", "status", "--json")),
                        links -> links.findPath("modeInForce").asText().equals("sync"));
    }

    /** Makes a site the primary, and waits until the other one mirrors it. */
    void switchOver(String site) throws IOException, InterruptedException {
        awaitMirroring();
        // Also wait for site b. awaitMirroring() queries only site a, whose status may date from
        // before a restart of site b.
        eventually()
                .until(
                        () -> TestCluster.JSON.readTree(runAt("b1", "dr", "status", "--json")),
                        links -> links.at("/0/state").asText().equals("mirroring"));
        runAt(site + "1", "dr", "switchover", "--to", site, "--yes");
        awaitMirroring();
    }

    /**
     * Makes the nodes require TLS, and saves the CA certificate to a file for clients to trust, as
     * an operator would.
     */
    void enforceTls(ConsoleApi api) throws IOException, InterruptedException {
        for (String mode : List.of("permissive", "enforcing")) {
            JsonNode status = api.put("/tls/mode", Map.of("mode", mode));
            assertTrue(status.isObject(), status::toString);
            eventually()
                    .until(
                            () -> api.get("/tls").path("nodes").findValuesAsText("mode"),
                            Collections.nCopies(nodes().size(), mode)::equals);
        }
        Files.writeString(directory.resolve(Fixture.AUTHORITY), query("tls", "ca"));
        cluster.awaitInSync(TIMEOUT);
    }

    /** Makes the master of {@link #GROUP} delete now what its limits no longer keep. */
    void applyRetention() {
        awaitWritable();
        try (Waystation client = connect();
                RawConnection master =
                        RawConnection.open(
                                client.admin()
                                        .cluster()
                                        .brokers()
                                        .get(GROUP)
                                        .addresses()
                                        .get(0L))) {
            assertEquals(
                    ResponseCode.SUCCESS,
                    master.call(RequestCode.DELETE_EXPIRED_COMMITLOG, Map.of(), "").code());
        }
    }

    boolean enforcesTls() {
        return Files.exists(directory.resolve(Fixture.AUTHORITY));
    }

    void assertNothingWasUndecodable() throws IOException {
        for (String node : nodes()) {
            assertEquals(List.of(), log(node).stream().filter(UNDECODABLE.asPredicate()).toList());
        }
    }

    List<String> log(String node) throws IOException {
        return Files.readAllLines(directory.resolve(node).resolve("log/waystation.log"));
    }

    /**
     * Runs a {@code waystation} command of the current release on a node, without retries, and
     * returns its exit code and output.
     */
    Outcome attempt(String node, String... command) {
        return CommandLine.runOnNode(directory.resolve(node), command);
    }

    Waystation connect() {
        return Waystation.connect(clientOptions());
    }

    ClientOptions clientOptions() {
        return clientOptions(cluster.nameServers());
    }

    private ClientOptions clientOptions(String nameServers) {
        return ClientOptions.of(nameServers)
                .tls(cluster.clientTls())
                .credentials(new Credentials(ConsoleApi.USER, ConsoleApi.SECRET));
    }

    /** Returns the URL of a JMS connection, with the credentials and the CA that it needs. */
    String jmsUrl() {
        return "waystation://%s?connectTimeoutMs=120000&user=%s&password=%s%s"
                .formatted(
                        cluster.nameServers().replace(';', ','),
                        ConsoleApi.USER,
                        ConsoleApi.SECRET,
                        enforcesTls() ? "&trustStore=" + directory.resolve(Fixture.AUTHORITY) : "");
    }

    ConsoleApi api() throws IOException {
        return new ConsoleApi(directory.resolve(nodes().getFirst()));
    }

    @Override
    public void close() {
        if (warmNodes.isEmpty()) {
            cluster.killAll();
        }
        warmNodes.forEach(WarmNode::stopNow);
        cluster.close();
    }
}
