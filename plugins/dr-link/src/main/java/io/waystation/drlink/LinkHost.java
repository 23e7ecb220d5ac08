package io.waystation.drlink;

import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.site.SharedSettings;
import io.waystation.spi.site.SiteGroups;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The node's services that the link uses. They can be registered and unregistered at run time, so
 * they are looked up on each use.
 *
 * @param zone the node's zone
 */
public record LinkHost(
        String zone,
        SiteGroups groups,
        Supplier<Optional<RouteRegistry>> routes,
        Supplier<Optional<SharedSettings>> settings,
        BooleanSupplier isDiskStalled) {}
