/**
 * Tests of failovers, kills and operator procedures on real nodes, and unit tests of their
 * checkers.
 */
@NullMarked
package io.waystation.system.drill;

import org.jspecify.annotations.NullMarked;
