/** Compares two running sets of servers in short alternating turns (decision 0105). */
@NullMarked
package io.waystation.benchmark.compare;

import org.jspecify.annotations.NullMarked;
