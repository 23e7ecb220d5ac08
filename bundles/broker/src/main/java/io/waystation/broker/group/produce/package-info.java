/** Validates sends, and writes their messages to the log. */
@NullMarked
package io.waystation.broker.group.produce;

import org.jspecify.annotations.NullMarked;
