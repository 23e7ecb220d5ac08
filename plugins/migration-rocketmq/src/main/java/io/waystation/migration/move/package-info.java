/** Switches and rollbacks: their preconditions, and the progress through their stages. */
@NullMarked
package io.waystation.migration.move;

import org.jspecify.annotations.NullMarked;
