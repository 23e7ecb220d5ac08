/**
 * Disaster recovery between two sites. The broker provides {@link
 * io.waystation.internal.site.SiteGroups} and enforces which site may write. A plugin replicates
 * records between the sites, runs switchovers and failovers, and provides {@link
 * io.waystation.internal.site.DisasterRecovery}.
 *
 * <p>All interfaces are thread-safe. A failure is a {@link io.waystation.spi.WaystationException},
 * which is either thrown or reported through the returned future.
 */
@Export
@NullMarked
package io.waystation.internal.site;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
