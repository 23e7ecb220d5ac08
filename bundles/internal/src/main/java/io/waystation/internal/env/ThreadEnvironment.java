package io.waystation.internal.env;

import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** The production environment, which uses the machine's clocks and threads. */
public final class ThreadEnvironment implements NodeEnvironment {
    private final NodeClock clock;
    private final BiConsumer<String, Throwable> failures;
    private final ClusterFeatures features;

    /** A generator that delegates to the calling thread's {@link ThreadLocalRandom}. */
    private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();

    /**
     * Creates an environment at the latest feature level.
     *
     * @param failures called with the executor's name and the exception whenever a task throws, on
     *     that executor's thread
     */
    public ThreadEnvironment(BiConsumer<String, Throwable> failures) {
        this(failures, ClusterFeatures.latest());
    }

    /** Creates an environment that reports the given feature level and cluster id. */
    public ThreadEnvironment(BiConsumer<String, Throwable> failures, ClusterFeatures features) {
        this(failures, features, NodeClock.machine());
    }

    /** Creates an environment with a custom clock. */
    public ThreadEnvironment(
            BiConsumer<String, Throwable> failures, ClusterFeatures features, NodeClock clock) {
        this.clock = clock;
        this.failures = failures;
        this.features = features;
    }

    @Override
    public ClusterFeatures features() {
        return features;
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
        return new ThreadExecutor(name, tasksMax, clock, failures);
    }

    @Override
    public SerialExecutor backgroundExecutor(String name, int tasksMax) {
        return new BackgroundExecutor(name, tasksMax, failures);
    }
}
