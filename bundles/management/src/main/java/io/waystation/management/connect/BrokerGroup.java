package io.waystation.management.connect;

import java.util.List;

/**
 * A broker group as it is now.
 *
 * @param strategy by which it replicates; empty while no replica answers
 * @param term of the present or the last master, such as {@code 0.0.2}; empty while nobody knows
 * @param master node that is; empty: there is none now
 * @param members nodes that have a replica, the preferred master first
 * @param inSync nodes of the in-sync set
 * @param minInSync the smallest in-sync set with which it takes messages; 0 while no replica
 *     answers
 * @param replicas one for each member, in their order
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

    /** What is known of the in-sync set. */
    public enum Knowledge {
        /** No controller looks after it. */
        ALONE,
        /** Its strategy elects by itself: in the set is who follows its master closely. */
        SELF_ELECTED,
        /** New to the controller: it elects nobody before all members are back. */
        ADOPTING,
        /** Nobody is known to have all: the controller waits until all of the set is back. */
        IN_DOUBT,
        /** Who is in the set has every committed message. */
        SETTLED
    }

    public BrokerGroup {
        members = List.copyOf(members);
        inSync = List.copyOf(inSync);
        replicas = List.copyOf(replicas);
    }
}
