package io.waystation.internal.mastership;

import io.waystation.spi.mastership.LogEnd;

/** A replica's registration with the controller. */
public record ReplicaReport(ReplicaIdentity identity, LogEnd end) {}
