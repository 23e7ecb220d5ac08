package io.waystation.management.recovery.backup.cluster;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Dynamic;
import io.waystation.spi.GroupName;

import java.util.concurrent.TimeUnit;

/**
 * The mirrored groups for which this site is not known to be the primary or to follow it closely.
 * Their backups do not count as recent. Thread-safe; does not block.
 */
public record OutdatedMirrors(SiteConfigurations sites, Dynamic<DisasterRecovery> recovery) {
    private static final long LAG_MS_MAX = TimeUnit.MINUTES.toMillis(15);

    /** Returns whether the group is one of them now. */
    public boolean contains(String name) {
        GroupName group = new GroupName(name);
        SiteConfiguration site = sites.current();
        return site.isPaired()
                && site.links(group)
                && recovery.find().stream()
                        .flatMap(link -> link.lastStatus().stream())
                        .filter(link -> link.group().equals(group))
                        .noneMatch(link -> link.primary().equals(site.site()) || isFollowing(link));
    }

    private static boolean isFollowing(DisasterRecovery.LinkState link) {
        return link.state().equals("mirroring") && link.lag().millis() <= LAG_MS_MAX;
    }
}
