/**
 * The log of a broker group: the batch record format, the frames that wrap records, and the
 * interface that stores them.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.log;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
