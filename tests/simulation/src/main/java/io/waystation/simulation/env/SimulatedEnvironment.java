package io.waystation.simulation.env;

import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Provides the clock, random numbers and executors of a simulated node, from the node's start until
 * its crash or stop. Not thread-safe.
 */
public final class SimulatedEnvironment implements NodeEnvironment {
    private final EventLoop loop;
    private final NodeClock clock;
    private final RandomGenerator random;
    private final List<SimulatedExecutor> executors = new ArrayList<>();
    private ClusterFeatures features = ClusterFeatures.latest();
    private long frozenUntilNs;

    public SimulatedEnvironment(EventLoop loop, NodeClock clock, RandomGenerator random) {
        this.loop = loop;
        this.clock = clock;
        this.random = random;
    }

    @Override
    public NodeClock clock() {
        return clock;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public SerialExecutor executor(String name, int tasksMax) {
        SimulatedExecutor executor =
                new SimulatedExecutor(name, tasksMax, loop, random, () -> frozenUntilNs);
        executors.add(executor);
        return executor;
    }

    /** Suspends all executors of this node until the given event loop time. */
    public void freezeUntil(long timeNs) {
        frozenUntilNs = Math.max(frozenUntilNs, timeNs);
    }

    /** Stops all executors of this node and discards their queued tasks. */
    public void crash() {
        executors.forEach(SimulatedExecutor::kill);
    }

    @Override
    public ClusterFeatures features() {
        return features;
    }

    /** Replaces the feature level and cluster id that {@link #features()} returns. */
    public void setFeatures(ClusterFeatures features) {
        this.features = features;
    }
}
