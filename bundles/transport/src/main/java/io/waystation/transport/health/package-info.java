/**
 * Detects a stalled disk, and withdraws the node from replication and elections while the stall
 * lasts. The other nodes see a network partition, so every strategy and the controller fail over by
 * their usual rules.
 */
@NullMarked
package io.waystation.transport.health;

import org.jspecify.annotations.NullMarked;
