/**
 * A cluster of real node processes on one machine, for evaluation and for drills. {@link
 * io.waystation.drill.cluster.LocalCluster} creates, stops, kills and pauses nodes, and {@link
 * io.waystation.drill.cluster.ClusterStatus} holds the status that their brokers report.
 *
 * <p>One directory contains a home for each node and {@code cluster.json}, which lists the ports
 * and processes and is replaced atomically. Linux is required, because processes are identified
 * through {@code /proc}.
 */
@NullMarked
package io.waystation.drill.cluster;

import org.jspecify.annotations.NullMarked;
