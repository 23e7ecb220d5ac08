/** The requests between the nodes of two sites. Enum constants travel by name: never rename one. */
@NullMarked
package io.waystation.drlink.protocol;

import org.jspecify.annotations.NullMarked;
