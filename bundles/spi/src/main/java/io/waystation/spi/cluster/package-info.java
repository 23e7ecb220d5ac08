/** Cluster identity, and the feature levels that make rolling upgrades possible. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.cluster;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
