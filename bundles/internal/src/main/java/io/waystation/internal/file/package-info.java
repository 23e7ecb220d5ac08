/** Crash-safe file replacement, shared by all bundles and plugins. */
@Export
@NullMarked
package io.waystation.internal.file;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
