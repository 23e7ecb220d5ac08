/** Commands for unattended setup and join. */
@NullMarked
package io.waystation.launcher.cli.setup;

import org.jspecify.annotations.NullMarked;
