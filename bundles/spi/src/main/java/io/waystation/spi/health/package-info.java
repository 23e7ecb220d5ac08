/** The progress of components that depend on the disk, by which a node detects a stall. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.health;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
