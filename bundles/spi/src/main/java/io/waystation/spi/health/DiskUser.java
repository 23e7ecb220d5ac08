package io.waystation.spi.health;

import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A component that stops serving when the disk stalls. Register it as an OSGi service; the node
 * then hands its roles to other nodes when the component makes no progress.
 *
 * <p>It is polled twice a second, by one thread. Methods must not block, log, or take a lock that
 * is held across I/O.
 */
@ConsumerType
public interface DiskUser {
    /** Returns the operations that must make progress. */
    default List<DiskActivity> activities() {
        return List.of();
    }

    /**
     * Returns the running executors that must make progress, keyed by a name in the style of {@link
     * DiskActivity#name}.
     */
    Map<String, SerialExecutor> executors();

    /** Returns the other nodes that can take over one of this component's roles. */
    Set<NodeId> successors();

    /**
     * Returns the nodes, including this one, of which a majority must remain healthy for this node
     * to withdraw; empty if there is no such condition.
     */
    default Set<NodeId> quorum() {
        return Set.of();
    }
}
