package io.waystation.management.cluster.plugin;

/** An installed replication strategy, and whether the node's settings allow it. Immutable. */
public record StrategyOffer(String name, int membersMax, boolean isUsable) {}
