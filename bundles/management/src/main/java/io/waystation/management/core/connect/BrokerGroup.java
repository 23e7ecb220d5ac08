package io.waystation.management.core.connect;

import java.util.List;

/**
 * The current state of a broker group.
 *
 * @param strategy the replication strategy; empty while no replica responds
 * @param term the term of the current or last master, such as {@code 0.0.2}; empty if unknown
 * @param master the master's node; empty if there is no master
 * @param members the nodes that host a replica, preferred master first
 * @param inSync the nodes of the in-sync set
 * @param minInSync the minimum size of the in-sync set for accepting messages; 0 while no replica
 *     responds
 * @param replicas one replica per member, in the order of {@code members}
 */
public record BrokerGroup(
        String name,
        String strategy,
        String term,
        String master,
        List<String> members,
        List<String> inSync,
        int minInSync,
        Knowledge knowledge,
        List<Replica> replicas) {

    /** How the group's in-sync set is maintained, and how far it can be trusted. */
    public enum Knowledge {
        /** No controller manages the group. */
        ALONE,
        /**
         * The replication strategy elects the master itself, without the controller. The in-sync
         * set holds the replicas that keep up with that master.
         */
        SELF_ELECTED,
        /**
         * The controller has just started to manage the group. It elects no master until all
         * members have reported their state.
         */
        ADOPTING,
        /**
         * No replica is known to have all committed messages. The controller elects no master until
         * every replica of the in-sync set is reachable again.
         */
        IN_DOUBT,
        /** Every replica in the in-sync set has all committed messages. */
        SETTLED
    }

    public BrokerGroup {
        members = List.copyOf(members);
        inSync = List.copyOf(inSync);
        replicas = List.copyOf(replicas);
    }

    /** Returns whether there are groups, and each has a replica that reports itself as master. */
    public static boolean allHaveMasters(List<BrokerGroup> groups) {
        return !groups.isEmpty() && groups.stream().allMatch(BrokerGroup::hasMaster);
    }

    /**
     * Returns the nodes of the replicas that are in the in-sync set and report that they replicate.
     * The set itself can still name a replica that has failed.
     */
    public List<String> inSyncNodes() {
        return replicas.stream()
                .filter(replica ->
                        replica.state() == Replica.State.MASTER
                                || (replica.state() == Replica.State.SLAVE && replica.inSync()))
                .map(Replica::node)
                .sorted()
                .toList();
    }

    /** Returns the number of {@link #inSyncNodes}. */
    public int inSyncCount() {
        return inSyncNodes().size();
    }

    /** Returns whether the group has a master and, under {@code sync}, enough in-sync replicas. */
    public boolean acceptsWrites() {
        return hasMaster() && (!strategy.equals("sync") || inSyncCount() >= minInSync);
    }

    /**
     * Returns the {@code minInSync} that writes require; -1 if unknown, or not under {@code sync}.
     */
    public int effectiveMinInSync() {
        return strategy.equals("sync") && minInSync > 0 ? minInSync : -1;
    }

    private boolean hasMaster() {
        return replicas.stream().anyMatch(replica -> replica.state() == Replica.State.MASTER);
    }
}
