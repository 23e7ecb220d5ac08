package io.waystation.drill;

import io.waystation.drill.cluster.ClusterPlan;

import java.time.Duration;
import java.util.List;

/**
 * The parameters of a drill.
 *
 * @param faults the faults to inject, in order; the list repeats if there are more rounds than
 *     faults
 * @param rounds the number of faults to inject
 * @param seed the random seed for fault times and target groups. Runs with the same seed can still
 *     differ, because they also depend on timing
 * @param ratePerSecond the total send rate of all producers, in messages per second
 * @param timeLimit the time after which no further round starts
 * @param siteLossBytesMax the maximum number of bytes that a site failover may lose; equal to the
 *     nodes' {@code dr.lag.bytesMax} setting
 */
public record DrillOptions(
        ClusterPlan plan,
        List<Fault> faults,
        int rounds,
        long seed,
        int ratePerSecond,
        Duration timeLimit,
        long siteLossBytesMax) {

    private static final int ROUNDS_MAX = 10_000;
    private static final int RATE_MAX = 20_000;

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a value is out of range or a fault does not suit the
     *     cluster plan
     */
    public DrillOptions {
        if (faults.isEmpty()) {
            throw new IllegalArgumentException("name a fault: " + Fault.cliNames());
        }
        if (rounds < 0 || rounds > ROUNDS_MAX) {
            throw new IllegalArgumentException("rounds must be 0 to " + ROUNDS_MAX + ": " + rounds);
        }
        if (ratePerSecond < 1 || ratePerSecond > RATE_MAX) {
            throw new IllegalArgumentException(
                    "the rate must be 1 to " + RATE_MAX + ": " + ratePerSecond);
        }
        if (!timeLimit.isPositive()) {
            throw new IllegalArgumentException("the time limit must be positive: " + timeLimit);
        }
        if (faults.contains(Fault.KILL_ZONE)
                && plan.nodeNames().stream().map(plan::zone).distinct().count() < 3) {
            throw new IllegalArgumentException(
                    "kill-zone needs three zones: -D node.zone=east,west,witness, or"
                            + " east,west,north for raft");
        }
        if (faults.stream().anyMatch(Fault::isDiskFault)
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
            Duration timeLimit) {
        this(plan, faults, rounds, seed, ratePerSecond, timeLimit, 0);
    }

    /**
     * Returns a copy of these options with the given limit on the bytes that a site failover may
     * lose.
     */
    public DrillOptions withSiteLossBytesMax(long bytes) {
        return new DrillOptions(plan, faults, rounds, seed, ratePerSecond, timeLimit, bytes);
    }
}
