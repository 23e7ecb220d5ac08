package io.waystation.management.lifecycle.topology;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.recovery.site.SiteChanges;
import io.waystation.management.recovery.site.SiteOverview;
import io.waystation.management.recovery.site.Sites;

import java.util.Map;
import java.util.Set;

/**
 * Keeps a {@link ClusterSpread} from weakening the protection by another site. Thread-safe; calls
 * block.
 */
public record SpreadMirroring(Sites sites, SiteChanges changes) {
    /** Returns whether this site writes to all groups, and mirrors them as it would a new one. */
    boolean isUniform() {
        SiteOverview site = changes.overview();
        if (site.state() == SiteOverview.State.UNPAIRED) {
            return true;
        }
        Map<String, String> defaults = site.settings();
        return defaults.getOrDefault(SiteConfiguration.GROUPS, "").isEmpty()
                && site.site().equals(defaults.get(SiteConfiguration.PRIMARY))
                && site.groups().stream().allMatch(group -> hasDefaults(group, defaults))
                && sites.status().stream()
                        .noneMatch(link -> link.primary().equals(site.otherSite()));
    }

    private static boolean hasDefaults(SiteOverview.Group group, Map<String, String> defaults) {
        return group.mode().equals(defaults.get(SiteConfiguration.MODE))
                && group.mirrorLoss().equals(defaults.get(SiteConfiguration.MIRROR_LOSS));
    }

    /** Returns whether the other site, if there is one, follows these groups in their mode. */
    boolean covers(Set<String> groups) {
        return changes.overview().state() != SiteOverview.State.PAIRED
                || sites.status().stream()
                        .filter(link -> link.state().equals("mirroring"))
                        .filter(link -> link.modeInForce().equals(link.mode()))
                        .map(Sites.Link::group)
                        .toList()
                        .containsAll(groups);
    }
}
