package io.waystation.internal.health;

import io.waystation.internal.status.BrokerStatus;
import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An OSGi service that describes this node's open replicas without using their client ports.
 * Thread-safe.
 */
@ProviderType
public interface LocalReplicas {

    /**
     * A replica whose client port is open.
     *
     * @param addresses its own {@code host:port}, and the floating one while it holds that
     * @param isMirror whether another site serves the group's clients
     */
    record Endpoint(String group, List<String> addresses, boolean isMirror) {}

    /** Returns the replicas whose ports are open. Never blocks. */
    List<Endpoint> endpoints();

    /**
     * Reads a replica's status. Never blocks. The result is {@link BrokerStatus#NONE} if the
     * replica is closed or overloaded; the future never completes if it closes meanwhile.
     */
    CompletableFuture<BrokerStatus> status(GroupName group);
}
