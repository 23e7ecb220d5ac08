package io.waystation.management.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.management.service.Management;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Keeps a node's routes, built at the first request after its plugins have changed. Thread-safe.
 */
final class Router {
    private final Management management;
    private @Nullable Routes routes;

    Router(Management management) {
        this.management = management;
    }

    synchronized Routes routes() {
        List<Class<?>> ofPlugins = management.plugins().endpoints();
        if (routes == null || !routes.pluginEndpoints().equals(ofPlugins)) {
            routes = new Routes(ofPlugins);
        }
        return routes;
    }

    Route find(ApiRequest request) {
        return routes().find(request).orElseThrow(() -> noRoute(request));
    }

    ManagementException noRoute(ApiRequest request) {
        return OptionalPlugin.serving(request.path())
                .filter(plugin -> management.plugins().find(plugin.symbolicName()).isEmpty())
                .map(management::absenceOf)
                .orElseGet(() ->
                        Reason.NOT_FOUND.because(
                                "NO_ROUTE", "The API has no such route; see /api/v1/openapi.json"));
    }
}
