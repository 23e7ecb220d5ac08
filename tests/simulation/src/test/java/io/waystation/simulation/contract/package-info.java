/**
 * Contract tests of the SPI, which run against the store implementations and replication
 * strategies.
 */
@NullMarked
package io.waystation.simulation.contract;

import org.jspecify.annotations.NullMarked;
