/**
 * Disaster recovery between two sites. The broker provides {@link
 * io.waystation.spi.site.SiteGroups} and enforces which site may write. A link plugin transports
 * records, runs the procedures and provides {@link io.waystation.spi.site.DisasterRecovery}.
 *
 * <p>All interfaces are thread-safe. Failures are {@link io.waystation.spi.WaystationException}s,
 * thrown or carried by the returned future.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.site;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
