package io.waystation.internal.cluster;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;

/** Reports and finalizes a rolling upgrade. An OSGi service on every node. Thread-safe. */
@ProviderType
public interface ClusterUpgrade {

    /**
     * Returns this node's view of the rolling upgrade. Non-blocking.
     *
     * @param ignored unreachable nodes that must not prevent the upgrade from being finalized
     */
    UpgradeStatus status(Set<NodeId> ignored);

    /**
     * Raises the cluster to {@link FeatureLevel#LATEST}, and blocks for up to ten seconds until
     * every reachable node has stored that level. Idempotent and irreversible.
     *
     * @param ignored unreachable nodes that must not block finalization
     * @throws io.waystation.spi.WaystationException {@code ERROR} if there are {@link
     *     UpgradeStatus#blockers}; {@code RETRY} if a node has not stored the level
     */
    UpgradeStatus finalizeUpgrade(Set<NodeId> ignored);
}
