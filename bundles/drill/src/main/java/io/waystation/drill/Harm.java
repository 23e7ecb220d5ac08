package io.waystation.drill;

import io.waystation.drill.cluster.Cables;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.Patience;
import io.waystation.drill.cluster.TcpRelay.Direction;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Does faults to a cluster and repairs them. One thread. */
final class Harm {

    private static final Duration FROZEN = Duration.ofSeconds(5);
    private static final Duration STALLED = Duration.ofMillis(300);
    private static final Duration CUT = Duration.ofSeconds(5);
    private static final Duration FLAPPED = Duration.ofMillis(500);
    private static final int FLAPS = 10;

    private static final Set<Direction> BOTH_WAYS = EnumSet.allOf(Direction.class);

    private final LocalCluster cluster;
    private final Patience patience;
    private final Duration startLimit;
    private final @Nullable Cables cables;

    /**
     * @param cables null: there are no faults of the network
     */
    Harm(LocalCluster cluster, Patience patience, Duration startLimit, @Nullable Cables cables) {
        this.cluster = cluster;
        this.patience = patience;
        this.startLimit = startLimit;
        this.cables = cables;
    }

    /** Returns when it is done to the node. */
    void begin(Fault fault, String node) {
        List<String> others = others(node);
        switch (fault) {
            case KILL, KILL_MASTER, KILL_SLAVE -> cluster.kill(node);
            case KILL_ZONE -> cluster.killAll(cluster.plan().zoneOf(node));
            case STOP -> cluster.stop(node);
            case PAUSE, STALL -> cluster.pause(node);
            case CUT, FLAP -> cables().cut(node, others, BOTH_WAYS);
            case MUTE -> cables().cut(node, others, EnumSet.of(Direction.FORWARD));
            case DEAF -> cables().cut(node, others, EnumSet.of(Direction.BACKWARD));
            case CUT_CONTROLLER -> cables().cut(node, strangers(node), BOTH_WAYS);
            case RESTART_ALL -> cluster.killAll();
            default -> throw new IllegalArgumentException(fault.word() + " is not a node fault");
        }
    }

    /** Lets it last, and returns when the node is as before. */
    void end(Fault fault, String node) {
        switch (fault) {
            case KILL, KILL_MASTER, KILL_SLAVE, STOP -> cluster.restart(node, startLimit);
            case PAUSE -> {
                patience.let(FROZEN);
                cluster.resume(node);
            }
            case STALL -> {
                patience.let(STALLED);
                cluster.resume(node);
            }
            case CUT, MUTE, DEAF, CUT_CONTROLLER -> {
                patience.let(CUT);
                cables().mend();
            }
            case FLAP -> flap(node);
            case RESTART_ALL, KILL_ZONE -> cluster.start(startLimit);
            default -> throw new IllegalArgumentException(fault.word() + " is not a node fault");
        }
    }

    private Cables cables() {
        return Objects.requireNonNull(cables);
    }

    private void flap(String node) {
        for (int i = 0; i < FLAPS; i++) {
            patience.let(FLAPPED);
            cables().mend();
            patience.let(FLAPPED);
            cables().cut(node, others(node), BOTH_WAYS);
        }
        cables().mend();
    }

    private List<String> others(String node) {
        return cluster.plan().nodeNames().stream().filter(each -> !each.equals(node)).toList();
    }

    /**
     * Nodes without a replica of any group of which this node has one: voters can be kept there.
     */
    private List<String> strangers(String node) {
        List<ClusterPlan.Group> shared =
                cluster.plan().placement().stream()
                        .filter(group -> group.nodes().contains(node))
                        .toList();
        List<String> strangers =
                others(node).stream()
                        .filter(each -> shared.stream().noneMatch(it -> it.nodes().contains(each)))
                        .toList();
        if (strangers.isEmpty()) {
            throw new ClusterException(
                    "cut-controller needs voters that have no replica: --nodes 6 --groups 1"
                            + " -D controller.voters=n4,n5,n6");
        }
        return strangers;
    }
}
