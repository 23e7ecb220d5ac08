/** Benchmarks of the store, and of how a node starts and grows. */
@NullMarked
package io.waystation.benchmark;

import org.jspecify.annotations.NullMarked;
