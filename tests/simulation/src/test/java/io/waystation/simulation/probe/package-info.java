/** Tests the probes with which other nodes test a replica through its client port. */
@NullMarked
package io.waystation.simulation.probe;

import org.jspecify.annotations.NullMarked;
