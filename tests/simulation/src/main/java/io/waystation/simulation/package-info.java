/**
 * A deterministic, seeded simulation of a broker group. It runs the real engine on a simulated
 * store and a fault-injecting strategy, in one thread and in virtual time. The checkers treat the
 * engine as a black box.
 */
@NullMarked
package io.waystation.simulation;

import org.jspecify.annotations.NullMarked;
