/** Keeps a group's floating address on the machine of its master. */
@NullMarked
package io.waystation.broker.floating;

import org.jspecify.annotations.NullMarked;
