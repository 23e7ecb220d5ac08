/** Tracks the progress of a replica's disk writes, so that a stalled disk can be detected. */
@NullMarked
package io.waystation.broker.group.health;

import org.jspecify.annotations.NullMarked;
