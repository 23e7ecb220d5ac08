/** Architecture rules for the entire source tree. */
@NullMarked
package io.waystation.simulation.architecture;

import org.jspecify.annotations.NullMarked;
