package io.waystation.management.setup;

/**
 * An operator's choices in the setup wizard.
 *
 * @param name the node's id in its cluster
 * @param zone the node's zone
 * @param address the address at which clients and other nodes reach the node
 * @param strategy the replication strategy of its first broker group; {@code single} keeps the node
 *     standalone
 * @param invitation a join token, in which case the cluster's strategy applies; empty to join no
 *     cluster
 */
public record NodeChoice(
        String name, String zone, String address, String strategy, String invitation) {
    /** Returns whether only this machine can reach the address. */
    public boolean staysOnLoopback() {
        return NodePlan.isLocal(address);
    }
}
