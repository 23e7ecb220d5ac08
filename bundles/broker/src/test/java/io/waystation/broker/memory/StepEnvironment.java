package io.waystation.broker.memory;

import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;

import java.util.Random;
import java.util.random.RandomGenerator;

/** A node environment whose clock the test advances manually. */
public final class StepEnvironment implements NodeEnvironment, NodeClock {
    private final Random random = new Random(1);
    private long wallMs = 1_800_000_000_000L;
    private long monotonicNs = 1_000;

    private ClusterFeatures features = ClusterFeatures.latest();

    public void setFeatureLevel(FeatureLevel level) {
        features = ClusterFeatures.fixed(level, ClusterId.generate(random));
    }

    @Override
    public ClusterFeatures features() {
        return features;
    }

    public void advanceMs(long ms) {
        wallMs += ms;
        monotonicNs += ms * 1_000_000;
    }

    public void setWallMs(long ms) {
        wallMs = ms;
    }

    @Override
    public NodeClock clock() {
        return this;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public StepExecutor executor(String name, int tasksMax) {
        return new StepExecutor(this, tasksMax);
    }

    @Override
    public long wallMs() {
        return wallMs;
    }

    @Override
    public long monotonicNs() {
        return monotonicNs;
    }
}
