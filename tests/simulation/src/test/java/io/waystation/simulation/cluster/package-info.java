/**
 * Tests of in-process clusters. They use real brokers, stores, replication plugins, client sockets
 * and controller rules. Only the network between nodes and the controller voters are simulated in
 * memory.
 */
@NullMarked
package io.waystation.simulation.cluster;

import org.jspecify.annotations.NullMarked;
