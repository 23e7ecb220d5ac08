/** Declarations of settings, shared by the appliance and its plugins. */
@Export
@Version("0.3.0")
@NullMarked
package io.waystation.spi.settings;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
