/**
 * Detects a stalled disk, and withdraws the node from replication and elections while the stall
 * lasts. To the other nodes this looks like a network partition, so the broker groups and the
 * controller fail over as usual.
 */
@NullMarked
package io.waystation.transport.health;

import org.jspecify.annotations.NullMarked;
