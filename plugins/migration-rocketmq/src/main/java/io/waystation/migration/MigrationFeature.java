package io.waystation.migration;

import io.waystation.management.feature.ManagementFeature;

import java.util.List;

/** The routes and background work of the RocketMQ migration. */
public final class MigrationFeature implements ManagementFeature {
    @Override
    public List<Class<?>> endpoints() {
        return List.of();
    }
}
