package io.waystation.management.core.conversion;

import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;

/** Tells which defaults an installation keeps because it is older than they are. Stateless. */
public final class HomeOrigin {
    private HomeOrigin() {}

    /** Returns whether the installation has had no protocol plugins, and so no ports for them. */
    static boolean predatesProtocols(ClusterFeatures features) {
        // The finalization ends this, so that an operator can later remove the settings.
        return isBelow(features, 3) && !features.isEnabled(FeatureLevel.V7);
    }

    /** Returns whether the installation has had no topic policies. */
    public static boolean predatesPolicies(ClusterFeatures features) {
        return isBelow(features, 4) || features.isUpgradedFromFirstRelease();
    }

    private static boolean isBelow(ClusterFeatures features, int level) {
        return features.convertedFrom().stream().anyMatch(former -> former < level);
    }
}
