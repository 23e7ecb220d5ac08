/** The contract between replicas and the controller: elections, leases and in-sync sets. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.mastership;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
