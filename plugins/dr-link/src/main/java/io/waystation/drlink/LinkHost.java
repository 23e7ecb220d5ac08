package io.waystation.drlink;

import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.site.SharedSettings;
import io.waystation.spi.site.SiteGroups;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the link uses of its node. Services can come and go, so they are looked up on each use.
 *
 * @param zone of the node
 */
public record LinkHost(
        String zone,
        SiteGroups groups,
        Supplier<Optional<RouteRegistry>> routes,
        Supplier<Optional<SharedSettings>> settings,
        BooleanSupplier isDiskStalled) {}
