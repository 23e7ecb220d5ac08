package io.waystation.management.setup;

/**
 * What an operator wants this node to be.
 *
 * @param name by which it is known in its cluster
 * @param zone in which it stands
 * @param address by which clients and other nodes reach it
 * @param strategy of its first broker group; {@code single}: it stays alone
 * @param invitation from a node whose cluster it joins, which has the strategy then; empty: it
 *     joins none
 */
public record NodeChoice(
        String name, String zone, String address, String strategy, String invitation) {
    /** Returns whether only this machine can reach the address. */
    public boolean staysOnLoopback() {
        return NodePlan.isLocal(address);
    }
}
