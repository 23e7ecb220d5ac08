package io.waystation.transport.conversion;

import io.waystation.spi.cluster.FeatureLevel;

/** What a conversion must know of the first release, whose homes store no level. */
public final class FirstRelease {
    public static final FeatureLevel LEVEL = new FeatureLevel(1);

    private FirstRelease() {}

    /** Returns whether the nodes at a level share a cluster id. At the first, each has its own. */
    public static boolean sharesClusterId(FeatureLevel level) {
        return !level.equals(LEVEL);
    }
}
