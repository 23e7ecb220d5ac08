/** The typed form of the status that a broker reports. */
@Export
@Version("0.2.0")
@NullMarked
package io.waystation.spi.status;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
