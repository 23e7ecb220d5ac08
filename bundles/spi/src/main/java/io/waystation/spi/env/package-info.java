/**
 * Clock, randomness and executors, so that a whole group can run in one thread under a simulator.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.env;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
