/** Commands that act on a running cluster. */
@NullMarked
package io.waystation.launcher.cli.admin;

import org.jspecify.annotations.NullMarked;
