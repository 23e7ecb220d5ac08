/** The installation, the node's home directory and its process state. */
@NullMarked
package io.waystation.launcher.home;

import org.jspecify.annotations.NullMarked;
