/** Workloads that are independent of a client library. All drivers share these classes. */
@NullMarked
package io.waystation.benchmark.load;

import org.jspecify.annotations.NullMarked;
