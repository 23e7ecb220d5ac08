package io.waystation.drill.cluster;

import java.util.List;

/**
 * The status that a replica reports.
 *
 * @param broker the replica's address for clients
 * @param role {@code master}, {@code slave} or {@code learner}; {@code down} if the replica does
 *     not respond
 * @param term the current master's term as seen by this replica; 0 if unknown
 * @param inSync the nodes of the in-sync set as seen by this replica
 * @param committed the commit position as seen by this replica
 */
public record ReplicaStatus(
        String group,
        String node,
        String broker,
        String role,
        long term,
        List<String> inSync,
        long committed) {

    static final String MASTER = "master";
    static final String DOWN = "down";

    public ReplicaStatus {
        inSync = List.copyOf(inSync);
    }

    static ReplicaStatus down(String group, String node, String broker) {
        return new ReplicaStatus(group, node, broker, DOWN, 0, List.of(), 0);
    }

    public boolean isMaster() {
        return role.equals(MASTER);
    }

    public boolean isDown() {
        return role.equals(DOWN);
    }
}
