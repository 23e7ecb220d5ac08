/**
 * Fault-injection tests against a local cluster. {@link io.waystation.drill.Drill} puts the cluster
 * under load and injects faults, and {@link io.waystation.drill.HistoryChecker} then checks the
 * history of all sent and read messages.
 *
 * <p>All times are {@link System#nanoTime} values of the drill's process, so clients and faults
 * share one clock.
 */
@NullMarked
package io.waystation.drill;

import org.jspecify.annotations.NullMarked;
