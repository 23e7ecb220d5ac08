/** Actions, alarms and metrics that plugins add as OSGi services. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.spi.management;

import org.jspecify.annotations.NullMarked;
