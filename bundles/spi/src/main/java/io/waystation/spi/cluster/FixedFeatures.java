package io.waystation.spi.cluster;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** A constant feature level and cluster id. */
record FixedFeatures(FeatureLevel level, @Nullable ClusterId id) implements ClusterFeatures {

    @Override
    public Optional<ClusterId> clusterId() {
        return Optional.ofNullable(id);
    }
}
