/**
 * The storage interfaces of a broker group: message indexes, derived state, scrubbing and backups.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.store;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
