package io.waystation.simulation;

import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Runs a simulation for many random seeds in parallel, on all cores. Each run stays on one thread.
 */
public final class Seeds {
    private Seeds() {}

    /**
     * Runs the simulation for seeds 1 to {@code count}, or only for the seed given by {@code
     * -Dsimulation.seed}.
     */
    public static <R> List<R> run(int count, LongFunction<R> simulation) {
        Long only = Long.getLong("simulation.seed");
        LongStream seeds = only == null ? LongStream.rangeClosed(1, count) : LongStream.of(only);
        return seeds.parallel().mapToObj(seed -> runOne(seed, simulation)).toList();
    }

    private static <R> R runOne(long seed, LongFunction<R> simulation) {
        try {
            return simulation.apply(seed);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "Simulation failed; repeat it with -Dsimulation.seed=" + seed, e);
        }
    }
}
