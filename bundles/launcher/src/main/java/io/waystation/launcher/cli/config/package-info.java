/** Subcommands of {@code waystation config}. */
@NullMarked
package io.waystation.launcher.cli.config;

import org.jspecify.annotations.NullMarked;
