/**
 * An in-memory implementation of the store SPI, on a simulated disk with realistic crash behaviour.
 */
@NullMarked
package io.waystation.simulation.store;

import org.jspecify.annotations.NullMarked;
