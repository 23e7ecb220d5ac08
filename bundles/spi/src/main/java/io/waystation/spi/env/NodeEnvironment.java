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

    /** Returns the active feature level and the id of this node's cluster. */
    default ClusterFeatures features() {
        return ClusterFeatures.latest();
    }
}
