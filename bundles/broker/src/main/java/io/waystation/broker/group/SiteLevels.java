package io.waystation.broker.group;

import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.state.GroupState;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeEnvironment;

/**
 * Tells whether this site and its peer can both read the entries of a feature level. While the peer
 * has reported no level, as after its loss, the content of the log decides.
 */
record SiteLevels(NodeEnvironment environment, SiteGate site, GroupState state) {

    boolean isAtLevel7() {
        return environment.features().isEnabled(FeatureLevel.V7)
                && (isPeerKnown()
                        ? site.fence().peerSupports(FeatureLevel.V7)
                        : state.filters().size() > 0);
    }

    private boolean isPeerKnown() {
        return site.fence().peerSupports(FeatureLevel.BASE);
    }
}
