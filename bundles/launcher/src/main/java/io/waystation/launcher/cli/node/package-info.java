/** Commands that act on local processes and files. */
@NullMarked
package io.waystation.launcher.cli.node;

import org.jspecify.annotations.NullMarked;
