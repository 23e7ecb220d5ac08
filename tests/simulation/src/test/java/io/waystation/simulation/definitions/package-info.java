/** Tests of the definitions file. */
@NullMarked
package io.waystation.simulation.definitions;

import org.jspecify.annotations.NullMarked;
