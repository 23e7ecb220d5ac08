/** Seeded tests that inject disk, power, clock and network faults into embedded nodes. */
@NullMarked
package io.waystation.simulation.accident;

import org.jspecify.annotations.NullMarked;
