/**
 * The requests between the nodes of two sites. Enum constants are sent by name, so they must never
 * be renamed.
 */
@NullMarked
package io.waystation.drlink.protocol;

import org.jspecify.annotations.NullMarked;
