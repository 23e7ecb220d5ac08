/** The node and broker-group settings of the appliance, one file for each feature. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.settings.catalog;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
