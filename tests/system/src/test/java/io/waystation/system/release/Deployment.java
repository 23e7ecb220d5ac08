package io.waystation.system.release;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.wire.Credentials;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Node processes that can each run either release. With strategy single, one standalone node. */
final class Deployment implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(3);
    static final String FIRST = "n1";
    static final String GROUP = "g1";

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);

    /** Fixtures must open on any later day, so nothing in them may expire. */
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "broker.retention.hours",
                    "0",
                    "broker.transaction.hoursMax",
                    "500000",
                    "broker.timer.daysMax",
                    "36500");

    private final Path folder;
    private Release release;
    private LocalCluster cluster;

    Deployment(Release release, String strategy, int groups, Path folder) {
        this(release, strategy, strategy.equals(ClusterPlan.SINGLE) ? 1 : 3, groups, folder);
    }

    Deployment(Release release, String strategy, int nodes, int groups, Path folder) {
        this.folder = folder;
        this.release = release;
        cluster =
                LocalCluster.create(
                        folder,
                        new ClusterPlan(nodes, groups, strategy, SETTINGS),
                        release.program(),
                        line -> {});
    }

    /** Retries through elections and slow starts. */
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

    Path folder() {
        return folder;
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

    /** Restarts one node with a release, and waits until all replicas are in sync. */
    void install(String node, Release next) {
        release = next;
        reopen();
        cluster.restart(node, TIMEOUT);
        cluster.awaitInSync(TIMEOUT);
    }

    /**
     * A {@link LocalCluster} reads the program and the nodes' client keys only when it is opened.
     */
    void reopen() {
        cluster.close();
        cluster = LocalCluster.open(folder, release.program(), line -> {});
    }

    /** Runs an idempotent command on the first node until it succeeds. */
    String run(String... command) {
        return eventually()
                .atMost(COMMAND_TIMEOUT)
                .until(() -> release.run(folder.resolve(FIRST), command), output -> true);
    }

    /** Runs a command of the current release once. */
    Outcome attempt(String node, String... command) {
        return CommandLine.tell(folder.resolve(node), command);
    }

    Waystation connect() {
        return Waystation.connect(
                ClientOptions.of(cluster.nameServers())
                        .credentials(new Credentials(ConsoleApi.USER, ConsoleApi.SECRET)));
    }

    ConsoleApi api() throws IOException {
        return new ConsoleApi(folder.resolve(FIRST));
    }

    @Override
    public void close() {
        cluster.killAll();
        cluster.close();
    }
}
