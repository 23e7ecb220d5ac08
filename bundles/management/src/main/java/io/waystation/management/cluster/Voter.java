package io.waystation.management.cluster;

/**
 * A current or desired controller voter.
 *
 * @param votes whether the node currently votes
 * @param wanted whether the node should vote; if it differs from {@code votes}, the controller is
 *     applying the change
 * @param leader whether the node is the controller leader
 */
public record Voter(String node, boolean votes, boolean wanted, boolean leader) {}
