/**
 * Progress reporting for disk-dependent components, which the node uses to detect a stalled disk.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.health;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
