/** The settings that a broker group keeps in its log. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.settings.data;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
