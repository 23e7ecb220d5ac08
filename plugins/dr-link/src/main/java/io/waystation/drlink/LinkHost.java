package io.waystation.drlink;

import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteMessageHandler;
import io.waystation.internal.transport.NodeTransport;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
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
        BooleanSupplier isDiskStalled,
        Supplier<Optional<SiteMessageHandler>> messages,
        IntSupplier failureDetectionMs) {
    /** Creates a host without a management service. */
    public LinkHost(
            String zone,
            SiteGroups groups,
            Supplier<Optional<RouteRegistry>> routes,
            Supplier<Optional<SharedSettings>> settings,
            BooleanSupplier isDiskStalled) {
        this(
                zone,
                groups,
                routes,
                settings,
                isDiskStalled,
                Optional::empty,
                () -> NodeTransport.DEFAULT_FAILURE_DETECTION_MS);
    }
}
