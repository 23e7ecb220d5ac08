package io.waystation.system.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Three node processes with one broker group, and an operator who gives them commands. */
public final class ThreeNodes implements AutoCloseable {
    public static final List<String> NAMES = List.of("n1", "n2", "n3");
    public static final String GROUP = "g1";
    public static final Duration LIMIT = Duration.ofMinutes(6);
    public static final ObjectMapper JSON = new ObjectMapper();

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final Path PROGRAM = Locations.installation().resolve("bin/waystation");

    private final Path folder = ServerKind.WAYSTATION.emptyFolder();
    private LocalCluster cluster;

    /** Not started. */
    public ThreeNodes(String strategy, Map<String, String> settings) {
        this(1, strategy, settings);
    }

    /** Not started; the groups are g1, g2 and so on. */
    public ThreeNodes(int groups, String strategy, Map<String, String> settings) {
        this(new ClusterPlan(NAMES.size(), groups, strategy, settings));
    }

    /** Not started; the others are added. */
    public static ThreeNodes beginningWithOne(Map<String, String> settings) {
        return new ThreeNodes(new ClusterPlan(1, 1, "sync", settings));
    }

    private ThreeNodes(ClusterPlan plan) {
        cluster = LocalCluster.create(folder, plan, PROGRAM, line -> {});
    }

    /** Returns when all replicas are in sync. */
    public void start() {
        cluster.start(LIMIT);
        cluster.awaitInSync(LIMIT);
    }

    public LocalCluster cluster() {
        return cluster;
    }

    public Path home(String node) {
        return folder.resolve(node);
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

    /** Restarts all nodes, one after the other, as the operator does it. */
    public void restartRolling() {
        Outcome outcome =
                CommandLine.runHere(
                        "local-cluster",
                        "restart",
                        "--rolling",
                        "--timeout=" + LIMIT.toSeconds(),
                        "--dir=" + folder);
        cluster.close();
        cluster = LocalCluster.open(folder, PROGRAM, line -> {});
        if (outcome.code() != 0) {
            throw new AssertionError(outcome);
        }
    }

    /** Gives a command to a node. */
    public Outcome tell(String node, String... command) {
        return CommandLine.tell(home(node), command);
    }

    /** The answer of a node; again while there is none, as when nobody leads the controller. */
    public JsonNode ask(String node, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.add("--json");
        long startNs = System.nanoTime();
        Outcome outcome = tell(node, all.toArray(String[]::new));
        while (outcome.code() != 0) {
            pause(startNs, "an answer to " + all + ": " + outcome);
            outcome = tell(node, all.toArray(String[]::new));
        }
        try {
            return JSON.readTree(outcome.out());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void await(String what, Callable<Boolean> condition) throws Exception {
        long startNs = System.nanoTime();
        while (!condition.call()) {
            pause(startNs, what);
        }
    }

    private void pause(long startNs, String what) {
        if (System.nanoTime() - startNs > LIMIT.toNanos()) {
            throw new AssertionError("in vain: " + what + "; now " + cluster.status());
        }
        LockSupport.parkNanos(PAUSE_NS);
    }

    @Override
    public void close() {
        cluster.killAll();
        cluster.close();
    }
}
