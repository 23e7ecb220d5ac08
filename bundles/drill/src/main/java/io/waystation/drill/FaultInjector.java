package io.waystation.drill;

import io.waystation.drill.cluster.Awaiter;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NetworkLinks;
import io.waystation.drill.cluster.TcpRelay.Direction;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Injects process and network faults into a cluster and repairs them. Not thread-safe. */
final class FaultInjector {

    private static final Duration PAUSE_DURATION = Duration.ofSeconds(5);
    private static final Duration STALL_DURATION = Duration.ofMillis(300);
    private static final Duration PARTITION_DURATION = Duration.ofSeconds(5);
    private static final Duration FLAP_INTERVAL = Duration.ofMillis(500);
    private static final int FLAPS = 10;

    private static final Set<Direction> BOTH_DIRECTIONS = EnumSet.allOf(Direction.class);

    private final LocalCluster cluster;
    private final Awaiter awaiter;
    private final Duration startTimeout;
    private final @Nullable NetworkLinks links;

    /**
     * Creates an injector.
     *
     * @param links the links between the nodes, or null if the drill has no network faults
     */
    FaultInjector(
            LocalCluster cluster,
            Awaiter awaiter,
            Duration startTimeout,
            @Nullable NetworkLinks links) {
        this.cluster = cluster;
        this.awaiter = awaiter;
        this.startTimeout = startTimeout;
        this.links = links;
    }

    /** Injects a fault into a node, and returns once the fault is in effect. */
    void inject(Fault fault, String node) {
        List<String> others = others(node);
        switch (fault) {
            case KILL, KILL_MASTER, KILL_SLAVE -> cluster.kill(node);
            case KILL_ZONE -> cluster.killAll(cluster.plan().nodesInZoneOf(node));
            case STOP -> cluster.stop(node);
            case PAUSE, STALL -> cluster.pause(node);
            case CUT, FLAP -> links().partition(node, others, BOTH_DIRECTIONS);
            case MUTE -> links().partition(node, others, EnumSet.of(Direction.FORWARD));
            case DEAF -> links().partition(node, others, EnumSet.of(Direction.BACKWARD));
            case CUT_CONTROLLER ->
                    links().partition(node, nodesWithoutSharedGroup(node), BOTH_DIRECTIONS);
            case RESTART_ALL -> cluster.killAll();
            default -> throw new IllegalArgumentException(fault.cliName() + " is not a node fault");
        }
    }

    /**
     * Waits for the fault's duration, if it has one, then repairs the fault and returns once the
     * node is restored.
     */
    void repair(Fault fault, String node) {
        switch (fault) {
            case KILL, KILL_MASTER, KILL_SLAVE, STOP -> cluster.restart(node, startTimeout);
            case PAUSE -> {
                awaiter.sleep(PAUSE_DURATION);
                cluster.resume(node);
            }
            case STALL -> {
                awaiter.sleep(STALL_DURATION);
                cluster.resume(node);
            }
            case CUT, MUTE, DEAF, CUT_CONTROLLER -> {
                awaiter.sleep(PARTITION_DURATION);
                links().heal();
            }
            case FLAP -> flap(node);
            case RESTART_ALL, KILL_ZONE -> cluster.start(startTimeout);
            default -> throw new IllegalArgumentException(fault.cliName() + " is not a node fault");
        }
    }

    private NetworkLinks links() {
        return Objects.requireNonNull(links);
    }

    private void flap(String node) {
        for (int i = 0; i < FLAPS; i++) {
            awaiter.sleep(FLAP_INTERVAL);
            links().heal();
            awaiter.sleep(FLAP_INTERVAL);
            links().partition(node, others(node), BOTH_DIRECTIONS);
        }
        links().heal();
    }

    private List<String> others(String node) {
        return cluster.plan().nodeNames().stream().filter(each -> !each.equals(node)).toList();
    }

    /**
     * Returns the nodes that share no broker group with the given node. The {@code cut-controller}
     * fault requires the controller's voters to run on such nodes.
     */
    private List<String> nodesWithoutSharedGroup(String node) {
        List<ClusterPlan.Group> shared =
                cluster.plan().placement().stream()
                        .filter(group -> group.nodes().contains(node))
                        .toList();
        List<String> unrelated =
                others(node).stream()
                        .filter(each -> shared.stream().noneMatch(it -> it.nodes().contains(each)))
                        .toList();
        if (unrelated.isEmpty()) {
            throw new ClusterException(
                    "cut-controller needs voters that have no replica: --nodes 6 --groups 1"
                            + " -D controller.voters=n4,n5,n6");
        }
        return unrelated;
    }
}
