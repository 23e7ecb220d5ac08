package io.waystation.management.lifecycle.resilience;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.util.List;
import java.util.Map;

/**
 * The replicas and options of a broker group. Immutable.
 *
 * @param members the nodes that should have a replica
 * @param inSync the members that are reachable and in sync
 * @param master the master's node; empty if there is no reachable master
 * @param options the effective options, including the strategy
 * @param portConflict describes a collision of the group's VIP port; empty if there is none
 * @param membersMax the largest number of replicas that the strategy supports
 */
public record GroupLayout(
        String name,
        List<String> members,
        List<String> inSync,
        String master,
        Map<String, String> options,
        String portConflict,
        int membersMax) {
    static final String MIN_IN_SYNC = GroupOptions.MIN_IN_SYNC;
    static final String BELOW_MINIMUM = "belowMinimum";

    /** Creates the layout of a group whose strategy does not limit the number of replicas. */
    public GroupLayout(
            String name,
            List<String> members,
            List<String> inSync,
            String master,
            Map<String, String> options,
            String portConflict) {
        this(name, members, inSync, master, options, portConflict, Integer.MAX_VALUE);
    }

    boolean isSync() {
        return uses("sync");
    }

    boolean isRaft() {
        return uses("raft");
    }

    boolean uses(String strategy) {
        return strategy.equals(options.get(GroupOptions.STRATEGY));
    }

    /**
     * Returns the number of replicas that must store a message before it is acknowledged. A group
     * that is configured to degrade may use fewer while replicas are missing.
     */
    int copies() {
        if (isRaft()) {
            return members.size() / 2 + 1;
        }
        return isSync() ? GroupOptions.DEFAULT.with(options).minInSync() : 1;
    }

    int minZones() {
        return isSync() || isRaft() ? ZonePolicy.of(options).minZones() : 1;
    }

    boolean degradesCopies() {
        return isSync()
                && GroupOptions.DEFAULT.with(options).belowMinimum() == BelowMinimum.DEGRADE;
    }

    boolean degradesZones() {
        return minZones() > 1 && ZonePolicy.of(options).belowMinZones() == BelowMinimum.DEGRADE;
    }
}
