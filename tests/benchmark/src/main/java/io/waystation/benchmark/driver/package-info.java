/** Adapters from the workloads to each client library. */
@NullMarked
package io.waystation.benchmark.driver;

import org.jspecify.annotations.NullMarked;
