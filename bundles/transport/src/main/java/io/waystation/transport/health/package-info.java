/**
 * Moves a failing node's roles to better nodes. A master with a slow disk or an unreachable client
 * port hands over. A node with a stalled disk also withdraws from replication and elections while
 * the stall lasts. To the other nodes this looks like a network partition, so the broker groups and
 * the controller fail over as usual.
 */
@NullMarked
package io.waystation.transport.health;

import org.jspecify.annotations.NullMarked;
