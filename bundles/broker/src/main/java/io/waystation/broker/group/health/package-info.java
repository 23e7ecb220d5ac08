/** Measures the progress of a replica. */
@NullMarked
package io.waystation.broker.group.health;

import org.jspecify.annotations.NullMarked;
