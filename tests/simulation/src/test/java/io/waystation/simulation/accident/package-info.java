/** A seeded generator of disk, power, clock and network accidents, on whole nodes. */
@NullMarked
package io.waystation.simulation.accident;

import org.jspecify.annotations.NullMarked;
