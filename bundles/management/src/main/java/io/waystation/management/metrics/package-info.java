/** The metrics that a node exposes to Prometheus. */
@NullMarked
package io.waystation.management.metrics;

import org.jspecify.annotations.NullMarked;
