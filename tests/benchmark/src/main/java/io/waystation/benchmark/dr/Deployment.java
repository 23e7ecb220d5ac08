package io.waystation.benchmark.dr;

import io.waystation.apiclient.ApiClient;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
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
 * The nodes that the disaster-recovery benchmark runs on. This is either a standalone node, or two
 * single-node sites and a witness that are connected through TCP relays. Not thread-safe.
 */
final class Deployment implements AutoCloseable {
    static final String TOPIC = "orders";
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory = ServerKind.WAYSTATION.newDirectory();
    private final LocalCluster cluster;
    private final String first;

    Deployment(SiteLayout layout) {
        cluster =
                LocalCluster.create(
                        directory,
                        new ClusterPlan(1, 1, ClusterPlan.SINGLE, Map.of(), layout),
                        Locations.installation().resolve("bin/waystation"),
                        System.err::println);
        first = cluster.plan().nodeNames().getFirst();
        if (layout != SiteLayout.ONE) {
            // Call heal() only for its side effect: it creates the TCP relays between the sites,
            // which must exist before the nodes start.
            cluster.sites().heal();
        }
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

    LocalCluster cluster() {
        return cluster;
    }

    Path directory() {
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

    ApiClient api(String node) throws IOException {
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
