package io.waystation.benchmark.dr;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.SiteControl;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;

/**
 * The nodes that a benchmark runs on: a standalone node, a cluster, or two single-node sites and a
 * witness that are connected through TCP relays. Not thread-safe.
 */
public final class Deployment implements AutoCloseable {
    static final String TOPIC = "orders";
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory = ServerKind.WAYSTATION.newDirectory();
    private final LocalCluster cluster;
    private final String first;

    Deployment(SiteLayout layout) {
        this(layout, Map.of(), SiteControl.LATENCY);
    }

    /** Creates the nodes with the given settings and delay in each direction between the sites. */
    Deployment(SiteLayout layout, Map<String, String> settings, Duration latency) {
        this(
                new ClusterPlan(1, 1, ClusterPlan.SINGLE, settings, layout),
                latency,
                Locations.installation());
    }

    public Deployment(ClusterPlan plan) {
        this(plan, Locations.installation());
    }

    /** Creates nodes that run the build in another installed tree. */
    Deployment(ClusterPlan plan, Path installation) {
        this(plan, SiteControl.LATENCY, installation);
    }

    /** Also sets the delay in each direction between any sites. */
    public Deployment(ClusterPlan plan, Duration latency, Path installation) {
        cluster =
                LocalCluster.create(
                        directory,
                        plan,
                        installation.resolve("bin/waystation"),
                        System.err::println);
        first = cluster.plan().nodeNames().getFirst();
        if (plan.sites() != SiteLayout.ONE) {
            // Call heal() only for its side effect: it creates the TCP relays between the sites,
            // which must exist before the nodes start.
            cluster.sites(latency).heal();
        }
    }

    /** The nodes run in separate process sessions, so Ctrl-C does not reach them. */
    public static void killNodesOnExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() ->
                                ProcessHandle.current()
                                        .descendants()
                                        .forEach(ProcessHandle::destroyForcibly)));
    }

    void start() {
        cluster.start(TIMEOUT);
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> command("topic", "create", TOPIC));
        // This command starts the node's management service as a side effect, so that the service
        // is running during every measurement.
        command("backup", "list");
    }

    public LocalCluster cluster() {
        return cluster;
    }

    public Path directory() {
        return directory;
    }

    /** Returns the process id of the first node, which starts as the primary. */
    long pid() {
        return cluster.status().nodes().getFirst().pid();
    }

    /** Runs a command on the first node. */
    void command(String... words) {
        CommandLine.Outcome outcome = CommandLine.runOnNode(directory.resolve(first), words);
        if (outcome.code() != 0) {
            throw new IllegalStateException(outcome.toString());
        }
    }

    public ApiClient api(String node) throws IOException {
        Properties settings = new Properties();
        settings.load(
                new StringReader(
                        Files.readString(directory.resolve(node + "/etc/waystation.properties"))));
        return ApiClient.local(
                "http://127.0.0.1:" + settings.getProperty("console.port"),
                directory.resolve(node + "/data"),
                TIMEOUT);
    }

    void awaitMirroring() throws IOException {
        try (ApiClient api = api(first)) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(
                            () -> api.get("/dr").get(0),
                            link ->
                                    link.path("state").asText().equals("mirroring")
                                            && link.path("lagBytes").asLong() < (1 << 20));
        }
    }

    /** Waits until the mirror, if there is one, has caught up in its configured mode. */
    public void awaitCaughtUp() throws IOException {
        if (cluster.plan().sites() != SiteLayout.ONE) {
            awaitMirroring();
            cluster.start(TIMEOUT);
        }
    }

    /** Fails if the link is configured as synchronous, but is not so at the moment. */
    public void requireConfiguredMode() throws IOException {
        if (cluster.plan().synchronousGroups().isEmpty()) {
            return;
        }
        try (ApiClient api = api(first)) {
            JsonNode link = api.get("/dr").get(0);
            if (!link.path("modeInForce").asText().equals("sync")) {
                throw new IllegalStateException("The link is not synchronous: " + link);
            }
        }
    }

    /** Returns the first node's heap in use after a full collection. */
    double liveHeapMiB() throws IOException {
        Process jcmd =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/jcmd",
                                Long.toString(pid()),
                                "GC.class_histogram")
                        .redirectErrorStream(true)
                        .start();
        String histogram =
                new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Double.parseDouble(histogram.substring(histogram.lastIndexOf(' ') + 1)) / (1 << 20);
    }

    @Override
    public void close() {
        cluster.killAll();
        cluster.close();
        Directories.delete(directory);
    }
}
