package io.waystation.spi.env;

import io.waystation.spi.cluster.ClusterFeatures;

import org.osgi.annotation.versioning.ProviderType;

import java.util.random.RandomGenerator;

/**
 * What broker, replication and controller logic knows of the world outside, and all it may use of
 * it. Thread-safe.
 */
@ProviderType
public interface NodeEnvironment {

    NodeClock clock();

    /** Chance; seeded in simulation. */
    RandomGenerator random();

    /**
     * A new executor of its own; the caller closes it.
     *
     * @param name of its thread, as logs and thread dumps show it
     * @param tasksMax how many tasks may wait
     */
    SerialExecutor executor(String name, int tasksMax);

    /** Returns the active feature level and the id of this node's cluster. */
    default ClusterFeatures features() {
        return ClusterFeatures.latest();
    }
}
