package io.waystation.spi.env;

import io.waystation.spi.cluster.ClusterFeatures;

import org.osgi.annotation.versioning.ProviderType;

import java.util.random.RandomGenerator;

/**
 * The sole source of time, randomness and threads for broker, replication and controller logic.
 * Thread-safe.
 */
@ProviderType
public interface NodeEnvironment {

    NodeClock clock();

    /** Returns the source of randomness, which is seeded in simulation. */
    RandomGenerator random();

    /**
     * Creates an executor, which the caller must close.
     *
     * @param name the thread name
     * @param tasksMax the queue capacity
     */
    SerialExecutor executor(String name, int tasksMax);

    /**
     * Creates an executor for occasional work, which the caller must close. It has no thread of its
     * own, and its tasks may block.
     *
     * @param name the thread name while a task runs
     * @param tasksMax the queue capacity
     */
    default SerialExecutor backgroundExecutor(String name, int tasksMax) {
        return executor(name, tasksMax);
    }

    /** Returns the active feature level and the id of this node's cluster. */
    ClusterFeatures features();
}
