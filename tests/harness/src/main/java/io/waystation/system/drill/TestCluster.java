package io.waystation.system.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.ReplicaStatus;
import io.waystation.drill.cluster.StartedNode;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Locations;
import io.waystation.system.server.NodeKind;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.SharedDisk;
import io.waystation.system.server.TestData;
import io.waystation.system.warm.WarmNode;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The nodes of a test: one node, a cluster or two sites, either warm or as processes. They run from
 * the installed tree with its default settings, and are operated through the command line. Not
 * thread-safe.
 */
public final class TestCluster implements AutoCloseable {
    public static final List<String> NAMES = List.of("n1", "n2", "n3");
    public static final String GROUP = "g1";
    public static final Duration LIMIT = Duration.ofMinutes(6);
    public static final Map<String, String> WITHOUT_CONSOLE =
            Map.of("node.roles", "nameserver,broker");
    public static final ObjectMapper JSON = new ObjectMapper();

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String ADMIN_PASSWORD = "password-of-admin";
    private static final Path PROGRAM = Locations.installation().resolve("bin/waystation");

    /**
     * Warm nodes are never killed, so only a busy machine could make a master seem to have failed.
     */
    private static final long WARM_FAILURE_DETECTION_MS = 10_000;

    private static @Nullable TestCluster shared;

    private final Path directory = ServerKind.WAYSTATION.newDirectory();
    private final boolean isWarm;
    private final Map<String, WarmNode> warmNodes = new HashMap<>();
    private LocalCluster cluster;

    /** Prepares nodes without starting them. */
    public TestCluster(NodeKind kind, ClusterPlan plan) {
        isWarm = kind.isWarm();
        cluster =
                isWarm
                        ? LocalCluster.create(directory, plan, this::startWarm, _ -> {})
                        : LocalCluster.create(
                                directory, SharedDisk.adapt(plan, directory), PROGRAM, _ -> {});
    }

    /** Prepares three nodes with the broker groups g1, g2 and so on, without starting them. */
    public TestCluster(NodeKind kind, int groups, String strategy, Map<String, String> settings) {
        this(kind, new ClusterPlan(NAMES.size(), groups, strategy, settings));
    }

    /** Prepares a cluster of one node, without starting it. A test can add more nodes later. */
    public static TestCluster beginningWithOne(NodeKind kind, Map<String, String> settings) {
        return new TestCluster(kind, new ClusterPlan(1, 1, "sync", settings));
    }

    /** Prepares a standalone node without starting it. */
    public static TestCluster standalone(NodeKind kind, Map<String, String> settings) {
        return new TestCluster(kind, new ClusterPlan(1, 1, ClusterPlan.SINGLE, settings));
    }

    /**
     * Returns the warm node that the tests of this JVM share, under their own names. Thread-safe.
     */
    public static synchronized TestCluster shared() {
        if (shared == null) {
            TestCluster node = standalone(NodeKind.WARM, WITHOUT_CONSOLE);
            node.keepData();
            if (!node.isWarm) {
                Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            }
            shared = node.start();
        }
        return shared;
    }

    /** Starts the nodes, waits until all replicas are in sync, and returns this object. */
    public TestCluster start() {
        try {
            cluster.start(LIMIT);
            cluster.awaitInSync(LIMIT);
            Long detectionMs = Long.getLong("drill.failureDetectionMs");
            if (isWarm || detectionMs != null) {
                setFailureDetection(isWarm ? WARM_FAILURE_DETECTION_MS : detectionMs);
            }
            return this;
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Runs a preparation, such as connecting the nodes through relays, and then {@link #start}. */
    public TestCluster start(Consumer<LocalCluster> preparation) {
        preparation.accept(cluster);
        return start();
    }

    private StartedNode startWarm(String name, Path home, Path output) {
        WarmNode node = new WarmNode(home, output, Map.of());
        warmNodes.put(name, node);
        return node;
    }

    /** Kills the only node while its clients are idle. A warm node can simulate that. */
    public void killIdle() {
        if (isWarm && warmNodes.size() == 1) {
            warmNodes.values().forEach(WarmNode::killIdle);
        } else {
            cluster.killAll();
        }
    }

    private void setFailureDetection(long timeMs) {
        ClusterPlan plan = cluster.plan();
        if (plan.nodes() > 1 && !plan.strategy().equals(ClusterPlan.SINGLE)) {
            awaitStable(first());
            command(first(), "config", "set", "cluster.failureDetectionMs=" + timeMs);
        }
    }

    /** Keeps the nodes' files beyond the current test class. */
    void keepData() {
        TestData.keep(directory);
    }

    /** Returns the URL for JMS clients. */
    public String url() {
        return "waystation://" + cluster.nameServers().replace(';', ',');
    }

    public LocalCluster cluster() {
        return cluster;
    }

    public Path home(String node) {
        return directory.resolve(node);
    }

    /** Creates the first account, as which {@link #administrator} signs in. */
    public void setUpAdministrator() {
        Path data = home(first()).resolve("data");
        String code =
                Awaitility.await()
                        .atMost(LIMIT)
                        .ignoreExceptions()
                        .until(
                                () -> Files.readString(data.resolve("setup-code")).strip(),
                                text -> !text.isEmpty());
        try (ApiClient local =
                ApiClient.local(cluster.consoleUrl(first()).orElseThrow(), data, LIMIT)) {
            local.post(
                    "/set-up", Map.of("code", code, "name", "admin", "password", ADMIN_PASSWORD));
        }
    }

    /** Signs in to the first node. The caller closes the client. */
    public ApiClient administrator() {
        return administrator(first());
    }

    /** Signs in to a node. The caller closes the client. */
    public ApiClient administrator(String node) {
        return ApiClient.of(cluster.consoleUrl(node).orElseThrow(), "admin", ADMIN_PASSWORD, LIMIT);
    }

    /** Runs a command as the administrator, which must succeed, and returns its output. */
    public String commandAsAdministrator(String... command) {
        return commandAsAdministratorAt(first(), command);
    }

    /** Runs a command as the administrator through the console of a given node. */
    public String commandAsAdministratorAt(String node, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--console", cluster.consoleUrl(node).orElseThrow(), "--user", "admin"));
        return CommandLine.runInProcess(
                        Map.of("WAYSTATION_PASSWORD", ADMIN_PASSWORD), all.toArray(String[]::new))
                .requireSuccess();
    }

    private String first() {
        return cluster.plan().nodeNames().getFirst();
    }

    public Waystation connect() {
        return Waystation.connect(ClientOptions.of(cluster.nameServers()).tls(cluster.clientTls()));
    }

    public String master() {
        return Awaitility.await()
                .atMost(LIMIT)
                .until(() -> cluster.status().master(GROUP), Optional::isPresent)
                .orElseThrow()
                .node();
    }

    /** Waits until the first broker group accepts writes, and returns its master. */
    public ReplicaStatus writableMaster() {
        return cluster.awaitMasters(LIMIT).master(GROUP).orElseThrow();
    }

    /** Restarts node processes one at a time with {@code local-cluster restart --rolling}. */
    public void restartRolling() {
        Outcome outcome =
                CommandLine.runInProcess(
                        "local-cluster",
                        "restart",
                        "--rolling",
                        "--timeout=" + LIMIT.toSeconds(),
                        "--dir=" + directory);
        cluster.close();
        cluster = LocalCluster.open(directory, PROGRAM, line -> {});
        if (outcome.code() != 0) {
            throw new AssertionError(outcome);
        }
    }

    /** Runs a command on a node and returns its exit code and output. */
    public Outcome execute(String node, String... command) {
        return CommandLine.runOnNode(home(node), command);
    }

    /** Runs a command once on a node, where it must succeed, and returns its output. */
    public String command(String node, String... command) {
        return execute(node, command).requireSuccess();
    }

    /**
     * Runs a command once on a node and returns its JSON output. Use this for every command that
     * changes state.
     *
     * @throws AssertionError with the command's output if it fails
     */
    public JsonNode run(String node, String... command) {
        Outcome outcome = execute(node, withJsonOption(command));
        if (outcome.code() != 0) {
            throw new AssertionError(List.of(command) + " failed on " + node + ": " + outcome);
        }
        return parse(outcome);
    }

    /**
     * Polls a read-only command until it succeeds, and returns its JSON output. Individual attempts
     * can fail, for example while the controller has no leader. For a command that changes state,
     * use {@link #run} instead.
     */
    public JsonNode query(String node, String... command) {
        String[] arguments = withJsonOption(command);
        long startNs = System.nanoTime();
        Outcome outcome = execute(node, arguments);
        while (outcome.code() != 0) {
            pause(startNs, "a response to " + List.of(command) + ": " + outcome);
            outcome = execute(node, arguments);
        }
        return parse(outcome);
    }

    private static String[] withJsonOption(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.add("--json");
        return all.toArray(String[]::new);
    }

    static JsonNode parse(Outcome outcome) {
        try {
            return JSON.readTree(outcome.out());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits until all initial replicas are in sync and the given node reports every broker group as
     * {@linkplain #awaitStable stable}.
     */
    public void awaitInSync(String node) {
        cluster.awaitInSync(LIMIT);
        awaitStable(node);
    }

    /**
     * Waits until a node reports that every broker group is stable: it has a master, and all its
     * current members are in sync and reachable. This implies that the controller has a leader.
     * Tests must wait for this state before a planned operation.
     */
    public void awaitStable(String node) {
        long startNs = System.nanoTime();
        JsonNode groups = query(node, "broker-group", "list");
        while (!areStable(groups)) {
            pause(startNs, "stable groups: " + groups);
            groups = query(node, "broker-group", "list");
        }
    }

    /**
     * Waits until every name server has routes to the masters of the given number of broker groups.
     */
    public void awaitRoutes(int groups) {
        MasterRoutes.await(
                cluster.nameServers(),
                address -> ClientOptions.of(address).tls(cluster.clientTls()),
                groups);
    }

    /** Returns whether the output of {@code broker-group list} shows only stable groups. */
    public static boolean areStable(JsonNode groups) {
        return !groups.isEmpty() && groups.valueStream().allMatch(TestCluster::isStable);
    }

    private static boolean isStable(JsonNode group) {
        String master = group.path("master").asText();
        return !master.isEmpty()
                && group.path("replicas")
                        .valueStream()
                        .allMatch(replica -> isReady(replica, master));
    }

    private static boolean isReady(JsonNode replica, String master) {
        String role = replica.path("node").asText().equals(master) ? "MASTER" : "SLAVE";
        return replica.path("state").asText().equals(role)
                && replica.path("inSync").asBoolean()
                && (replica.path("electable").asBoolean() || replica.path("drained").asBoolean());
    }

    public void await(String what, Callable<Boolean> condition) throws Exception {
        long startNs = System.nanoTime();
        while (!condition.call()) {
            pause(startNs, what);
        }
    }

    private void pause(long startNs, String what) {
        if (System.nanoTime() - startNs > LIMIT.toNanos()) {
            throw new AssertionError(
                    "Timed out waiting for: " + what + "; now " + cluster.status());
        }
        LockSupport.parkNanos(POLL_INTERVAL_NS);
    }

    @Override
    public void close() {
        if (isWarm) {
            cluster.stop();
        } else {
            cluster.killAll();
        }
        cluster.close();
    }
}
