/**
 * The clocks, randomness and executors of a simulated node, driven by one event loop in virtual
 * time.
 */
@NullMarked
package io.waystation.simulation.env;

import org.jspecify.annotations.NullMarked;
