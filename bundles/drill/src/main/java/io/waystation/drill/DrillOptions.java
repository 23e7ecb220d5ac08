package io.waystation.drill;

import io.waystation.drill.cluster.ClusterPlan;

import java.time.Duration;
import java.util.List;

/**
 * What a drill does.
 *
 * @param faults in this order, again from the first when more rounds are wanted
 * @param rounds how many faults
 * @param seed decides moments and groups, together with what the machine does
 * @param ratePerSecond messages sent by all producers together
 * @param limit no round begins after it
 * @param siteLossBytesMax the nodes' {@code dr.lag.bytesMax}
 */
public record DrillOptions(
        ClusterPlan plan,
        List<Fault> faults,
        int rounds,
        long seed,
        int ratePerSecond,
        Duration limit,
        long siteLossBytesMax) {

    private static final int ROUNDS_MAX = 10_000;
    private static final int RATE_MAX = 20_000;

    /**
     * @throws IllegalArgumentException when it cannot be done
     */
    public DrillOptions {
        if (faults.isEmpty()) {
            throw new IllegalArgumentException("name a fault: " + Fault.words());
        }
        if (rounds < 0 || rounds > ROUNDS_MAX) {
            throw new IllegalArgumentException("rounds must be 0 to " + ROUNDS_MAX + ": " + rounds);
        }
        if (ratePerSecond < 1 || ratePerSecond > RATE_MAX) {
            throw new IllegalArgumentException(
                    "the rate must be 1 to " + RATE_MAX + ": " + ratePerSecond);
        }
        if (!limit.isPositive()) {
            throw new IllegalArgumentException("the time limit must be positive: " + limit);
        }
        if (faults.contains(Fault.KILL_ZONE)
                && plan.nodeNames().stream().map(plan::zone).distinct().count() < 3) {
            throw new IllegalArgumentException(
                    "kill-zone needs three zones: -D node.zone=east,west,witness, or"
                            + " east,west,north for raft");
        }
        if (faults.stream().anyMatch(Fault::isOfDisk)
                && plan.placement().stream().anyMatch(group -> group.nodes().size() < 3)) {
            throw new IllegalArgumentException(
                    "disk faults need three replicas of each group: use at least three nodes, and"
                            + " sync, async or raft");
        }
        faults = List.copyOf(faults);
    }

    /** Creates the options of a drill without site faults. */
    public DrillOptions(
            ClusterPlan plan,
            List<Fault> faults,
            int rounds,
            long seed,
            int ratePerSecond,
            Duration limit) {
        this(plan, faults, rounds, seed, ratePerSecond, limit, 0);
    }

    /** Returns these options with a recovery-point limit. */
    public DrillOptions withSiteLossBytesMax(long bytes) {
        return new DrillOptions(plan, faults, rounds, seed, ratePerSecond, limit, bytes);
    }
}
