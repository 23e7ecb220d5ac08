/**
 * Disaster recovery between two sites. The broker provides {@link
 * io.waystation.spi.site.SiteGroups} and enforces which site may write. A plugin replicates records
 * between the sites, runs switchovers and failovers, and provides {@link
 * io.waystation.spi.site.DisasterRecovery}.
 *
 * <p>All interfaces are thread-safe. A failure is a {@link io.waystation.spi.WaystationException},
 * which is either thrown or reported through the returned future.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.spi.site;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
