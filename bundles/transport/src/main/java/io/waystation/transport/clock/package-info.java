/** Compares the wall clocks of a cluster's nodes, and derives the time that the broker uses. */
@NullMarked
package io.waystation.transport.clock;

import org.jspecify.annotations.NullMarked;
