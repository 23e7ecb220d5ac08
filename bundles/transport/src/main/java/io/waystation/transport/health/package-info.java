/**
 * Detects a stalled disk, and withdraws the node from replication and elections meanwhile. To the
 * other nodes that is a partition, so every strategy and the controller fail over by their usual
 * rules.
 */
@NullMarked
package io.waystation.transport.health;

import org.jspecify.annotations.NullMarked;
