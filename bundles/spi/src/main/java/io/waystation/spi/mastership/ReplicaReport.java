package io.waystation.spi.mastership;

/** A replica's registration with the controller. */
public record ReplicaReport(ReplicaIdentity identity, LogEnd end) {}
