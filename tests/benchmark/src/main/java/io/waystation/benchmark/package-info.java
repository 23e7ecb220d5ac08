/** Benchmarks RocketMQ and Waystation alternately with the same client, and reports the ratios. */
@NullMarked
package io.waystation.benchmark;

import org.jspecify.annotations.NullMarked;
