package io.waystation.management.cluster;

/**
 * A node that votes in the controller, or shall.
 *
 * @param votes whether its word counts now
 * @param wanted whether it shall vote; when the two differ the controller is changing that
 * @param leader whether it leads the controller now
 */
public record Voter(String node, boolean votes, boolean wanted, boolean leader) {}
