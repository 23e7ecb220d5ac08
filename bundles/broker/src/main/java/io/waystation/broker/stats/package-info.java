/** Measurements of the traffic of a broker. */
@NullMarked
package io.waystation.broker.stats;

import org.jspecify.annotations.NullMarked;
