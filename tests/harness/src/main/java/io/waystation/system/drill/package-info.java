/**
 * Test clusters, load generators, and the checks that find lost, duplicated or reordered messages
 * after a fault.
 */
@NullMarked
package io.waystation.system.drill;

import org.jspecify.annotations.NullMarked;
