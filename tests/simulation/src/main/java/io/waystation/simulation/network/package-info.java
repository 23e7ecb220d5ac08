/** A simulated network with delays, one-way and full partitions, and connection resets. */
@NullMarked
package io.waystation.simulation.network;

import org.jspecify.annotations.NullMarked;
