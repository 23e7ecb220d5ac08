/** Options, output and base classes that commands share. */
@NullMarked
package io.waystation.launcher.cli;

import org.jspecify.annotations.NullMarked;
