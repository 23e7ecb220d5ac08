package io.waystation.replication.masterslave;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * Decides whether an in-sync set has enough replicas and zones for a {@code sync} master to accept
 * writes. Immutable.
 */
record WriteQuorum(GroupOptions options, ZonePolicy zones) {
    /**
     * Creates the quorum rule from the node's own group options, overridden by the options in a
     * controller decision.
     */
    static WriteQuorum of(GroupOptions own, GroupDecision decision) {
        return new WriteQuorum(own.with(decision.options()), ZonePolicy.of(decision.options()));
    }

    /** Returns whether the replicas satisfy both minimums, even if writes could degrade. */
    boolean isMetBy(Set<NodeId> replicas) {
        return replicas.size() >= options.minInSync() && zones.isMetBy(replicas);
    }

    /** Returns why writes are refused with this in-sync set, or null if they are accepted. */
    @Nullable String refusal(Set<NodeId> inSync) {
        if (options.belowMinimum() == BelowMinimum.REFUSE && inSync.size() < options.minInSync()) {
            return "in-sync replicas: " + inSync.size() + "; writes need " + options.minInSync();
        }
        return zones.refuses(inSync) ? zones.refusal() : null;
    }
}
