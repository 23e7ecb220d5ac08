package io.waystation.broker.group;

import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeEnvironment;

/**
 * Tells whether this site and its peer can both read the entries of a feature level. While the peer
 * has reported no level, as after its loss, the content of the log decides.
 */
record SiteLevels(NodeEnvironment environment, SiteGate site, GroupState state, GroupStore store) {
    boolean isAtLevel4() {
        return environment.features().isEnabled(FeatureLevel.V4)
                && (isPeerKnown()
                        ? site.fence().peerSupports(FeatureLevel.V4)
                        : state.dataSettings() != null);
    }

    boolean isAtLevel5() {
        return environment.features().isEnabled(FeatureLevel.V5)
                && (isPeerKnown()
                        ? site.fence().peerSupports(FeatureLevel.V5)
                        : StateKeys.exists(store.state(), StateKeys.REMOVAL));
    }

    boolean isAtLevel6() {
        return environment.features().isEnabled(FeatureLevel.V6)
                && (isPeerKnown()
                        ? site.fence().peerSupports(FeatureLevel.V6)
                        : !state.readers().listedTopics().isEmpty());
    }

    boolean isAtLevel7() {
        return environment.features().isEnabled(FeatureLevel.V7)
                && (isPeerKnown()
                        ? site.fence().peerSupports(FeatureLevel.V7)
                        : state.filters().size() > 0);
    }

    private boolean isPeerKnown() {
        return site.fence().peerSupports(FeatureLevel.V1);
    }
}
