/** The command that undoes deletions. */
@NullMarked
package io.waystation.launcher.cli.undelete;

import org.jspecify.annotations.NullMarked;
