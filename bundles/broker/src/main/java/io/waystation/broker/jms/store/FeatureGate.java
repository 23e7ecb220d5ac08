package io.waystation.broker.jms.store;

import io.waystation.broker.group.jms.JmsLog;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;

/**
 * Guards the JMS rows and fields of feature level 7, which the previous release neither reads nor
 * maintains. A mirror site must be at that level too, because it can become the primary.
 */
public final class FeatureGate {
    private final ClusterFeatures features;
    private final JmsLog log;

    public FeatureGate(ClusterFeatures features, JmsLog log) {
        this.features = features;
        this.log = log;
    }

    /** Returns whether the formats of feature level 7 may be written. */
    public boolean isOpenForLevel7() {
        return log.isEverySiteAtLevel7();
    }

    /** Returns whether all gateways and masters of this site have feature level 7. */
    public boolean isSiteAtLevel7() {
        return features.isEnabled(FeatureLevel.V7);
    }
}
