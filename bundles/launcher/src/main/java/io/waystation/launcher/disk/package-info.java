/** Keeps a node manageable when its disk is full. */
@NullMarked
package io.waystation.launcher.disk;

import org.jspecify.annotations.NullMarked;
