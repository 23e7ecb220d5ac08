/**
 * The contract between the launcher and the controller for offline quorum recovery on a stopped
 * node.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.recovery;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
