package io.waystation.controller.admin;

import io.waystation.controller.TopologyChange;
import io.waystation.internal.topology.Topology;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/** Changes the topology; a service on every cluster node. Thread-safe and non-blocking. */
@ProviderType
public interface TopologyAdmin {
    /**
     * Applies a change. The stage completes on a controller thread, which must not be blocked.
     *
     * @return the resulting topology. Fails with a {@code WaystationException}: {@code ERROR} if
     *     the change is refused, {@code RETRY} if it was not confirmed and may still be applied
     */
    CompletionStage<Topology> change(String author, TopologyChange change);
}
