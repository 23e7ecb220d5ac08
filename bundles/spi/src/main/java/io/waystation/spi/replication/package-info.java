/**
 * The contract of replication plugins. A {@link io.waystation.spi.replication.ReplicationStrategy}
 * creates a {@link io.waystation.spi.replication.Replica} for each group of a node. The replica
 * writes the group's {@link io.waystation.spi.log.MessageLog} and reports commits and mastership to
 * a {@link io.waystation.spi.replication.ReplicaListener}.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.replication;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
