package io.waystation.internal.mastership;

import io.waystation.spi.GroupName;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects this node's replicas to the controller. Thread-safe. */
@ProviderType
public interface MastershipProvider {

    /**
     * Opens a replica's interface to the controller. It is valid for one run of the replica, until
     * {@link Mastership#leave}.
     *
     * @param identity the replica's identity at its start
     * @param logEnd supplies the current log end for elections; polled on any thread and must not
     *     block
     * @param ownOptions this node's settings, which apply unless the cluster configuration
     *     overrides them
     */
    Mastership open(
            GroupName group,
            ReplicaIdentity identity,
            Supplier<LogEnd> logEnd,
            Map<String, String> ownOptions);

    /**
     * Reports that this node's replica has stopped or cannot be opened, so that no election waits
     * for it. The report applies until the next {@link #open} of that group. Never blocks.
     */
    void reportUnavailable(GroupName group);

    /**
     * Subscribes to notifications of placement mismatches. A group is reported if the replicas on
     * this node do not match the group's desired members. The notification is repeated about once a
     * second until they match. Call this method once.
     *
     * @param placements receives the desired members of each reported group. It is called on any
     *     thread and must not block
     */
    void watch(Consumer<Placement> placements);
}
