/**
 * The nodes and broker groups that exist, and how they are configured. It uses the core, security
 * and monitoring.
 *
 * <ul>
 *   <li>This package has the actions on nodes, zones, voters and broker groups.
 *   <li>{@code config} changes the controller's configuration, {@code settings} the nodes' settings
 *       files, and {@code rules} the settings in the groups' logs.
 *   <li>{@code plugin} shows and runs a node's plugins, and {@code plugin.rollout} installs them on
 *       every node.
 *   <li>{@code stop} decides when a node may stop without an outage.
 *   <li>{@code event} lists failovers and other events.
 * </ul>
 *
 * <p>Start with {@link io.waystation.management.cluster.BrokerGroups}.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.cluster;

import org.jspecify.annotations.NullMarked;
