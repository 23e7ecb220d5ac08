/**
 * How a cluster is created, grown and upgraded. It may use every other domain.
 *
 * <ul>
 *   <li>{@code setup} configures a new node, and joins it to a cluster.
 *   <li>{@code topology} adds and removes nodes and broker groups.
 *   <li>{@code resilience} checks which failures the cluster would survive, and repairs its layout.
 *   <li>{@code balancer} generates the configuration of a load balancer.
 *   <li>{@code upgrade} restarts the nodes in turn, and raises the feature level.
 * </ul>
 *
 * <p>Start with {@code setup.NodeSetup} or {@code resilience.ResilienceCheck}.
 */
@NullMarked
package io.waystation.management.lifecycle;

import org.jspecify.annotations.NullMarked;
