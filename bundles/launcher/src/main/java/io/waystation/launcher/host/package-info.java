/** Integration with the operating system that runs the node. */
@NullMarked
package io.waystation.launcher.host;

import org.jspecify.annotations.NullMarked;
