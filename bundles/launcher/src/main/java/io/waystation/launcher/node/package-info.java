/** Starts and stops a node. */
@NullMarked
package io.waystation.launcher.node;

import org.jspecify.annotations.NullMarked;
