/** Console panels that plugins supply as plain data, without a UI toolkit or HTML. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.console;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
