/** Crash-safe file replacement, shared by all bundles and plugins. */
@Export
@Version("0.2.0")
@NullMarked
package io.waystation.spi.file;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
