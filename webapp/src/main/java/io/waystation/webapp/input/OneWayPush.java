package io.waystation.webapp.input;

import org.atmosphere.cpr.Action;
import org.atmosphere.cpr.AtmosphereInterceptorAdapter;
import org.atmosphere.cpr.AtmosphereResource;

/**
 * Drops the messages that a client sends on the push channel. The console sends none there, and
 * Vaadin would collect their fragments without a limit, even before sign-in. Stateless.
 */
public final class OneWayPush extends AtmosphereInterceptorAdapter {

    @Override
    public Action inspect(AtmosphereResource resource) {
        // Atmosphere presents each WebSocket message as a POST request.
        return resource.getRequest().getMethod().equalsIgnoreCase("POST")
                ? Action.CANCELLED
                : Action.CONTINUE;
    }
}
