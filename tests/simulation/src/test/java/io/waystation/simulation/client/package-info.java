/** Tests Waystation's client on whole nodes in one process. */
@NullMarked
package io.waystation.simulation.client;

import org.jspecify.annotations.NullMarked;
