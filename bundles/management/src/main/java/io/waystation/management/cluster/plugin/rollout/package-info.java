/**
 * Installs plugins on all nodes of a cluster, one node at a time.
 *
 * <p>The shared key-value store holds the {@link
 * io.waystation.management.cluster.plugin.rollout.Rollout} and the list of installed plugins; the
 * jars travel between the nodes. No node coordinates: each takes its own turn and records the
 * result, and any node can end the turn of one that is lost. The reasons are in
 * docs/design/plugins.md#installation-in-a-cluster.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.cluster.plugin.rollout;

import org.jspecify.annotations.NullMarked;
