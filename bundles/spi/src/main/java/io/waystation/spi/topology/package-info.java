/** The nodes and broker groups of a cluster, as agreed by its controller. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.topology;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
