/** Declares, reads, validates and edits node settings. */
@NullMarked
package io.waystation.launcher.config;

import org.jspecify.annotations.NullMarked;
