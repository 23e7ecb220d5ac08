package io.waystation.spi.cluster;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.OptionalInt;

/** A constant feature level and cluster id. */
record FixedFeatures(FeatureLevel level, @Nullable ClusterId id, OptionalInt convertedFrom)
        implements ClusterFeatures {

    @Override
    public Optional<ClusterId> clusterId() {
        return Optional.ofNullable(id);
    }

    @Override
    public boolean isJoining() {
        return false;
    }

    @Override
    public boolean isUpgradedFromFirstRelease() {
        return false;
    }

    @Override
    public boolean isRejoining() {
        return false;
    }
}
