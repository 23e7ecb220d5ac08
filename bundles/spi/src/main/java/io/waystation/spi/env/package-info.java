/**
 * Abstractions of the clock, randomness and executors. They allow a simulator to run all replicas
 * of a broker group in one thread.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.env;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
