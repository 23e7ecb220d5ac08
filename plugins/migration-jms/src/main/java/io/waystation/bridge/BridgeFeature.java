package io.waystation.bridge;

import io.waystation.management.feature.ManagementFeature;

import java.util.List;

/** The routes and background work of the JMS bridge. */
public final class BridgeFeature implements ManagementFeature {
    @Override
    public List<Class<?>> endpoints() {
        return List.of();
    }
}
