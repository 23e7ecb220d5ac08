/** Computes the controller state with which one voter continues after the quorum is lost. */
@NullMarked
package io.waystation.controller.recovery;

import org.jspecify.annotations.NullMarked;
