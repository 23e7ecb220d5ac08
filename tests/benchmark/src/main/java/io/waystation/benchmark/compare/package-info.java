/**
 * Compares two running sets of servers in short alternating turns
 * (docs/design/build.md#comparisons-with-other-brokers).
 */
@NullMarked
package io.waystation.benchmark.compare;

import org.jspecify.annotations.NullMarked;
