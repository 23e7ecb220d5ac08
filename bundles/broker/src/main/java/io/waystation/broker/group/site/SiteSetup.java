package io.waystation.broker.group.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.GroupName;

/**
 * The disaster-recovery settings that the broker enforces for one group. Immutable.
 *
 * @param site name of this node's site; empty without disaster recovery
 * @param initialPrimary the site that writes to the group if it has never been linked
 * @param hasPeer whether the group is mirrored between two sites
 * @param startupWaitMs how long a restarted primary waits for the other site before it writes; -1
 *     if there is no limit
 * @param requiresLease whether a witness is configured
 * @param isKnown false while this node waits for its site's configuration, and serves no clients
 * @param mirrorWaitMs how long a request waits for the mirror of a synchronous log before it fails
 */
public record SiteSetup(
        String site,
        String initialPrimary,
        boolean hasPeer,
        long startupWaitMs,
        boolean requiresLease,
        boolean isKnown,
        long mirrorWaitMs) {
    /** The time that the link has to continue without a lost mirror before requests fail. */
    private static final long WAIVER_MS = 1_000;

    /** The settings of a node without disaster recovery. */
    public static final SiteSetup NONE = alone("", true);

    /**
     * Returns the settings of one group. If the group is not mirrored, this site is its primary
     * unless its log names another.
     */
    public static SiteSetup of(SiteConfiguration configuration, GroupName group) {
        if (!configuration.links(group)) {
            return alone(
                    configuration.isWitness() ? "" : configuration.site(), configuration.isKnown());
        }
        return new SiteSetup(
                configuration.site(),
                configuration.primary(),
                true,
                configuration.startupWaitMs(),
                configuration.witness().isPresent(),
                true,
                configuration.mirrorTimeoutMs()
                        + (configuration.mirrorLoss(group) == SiteConfiguration.MirrorLoss.CONTINUE
                                ? WAIVER_MS
                                : 0));
    }

    private static SiteSetup alone(String site, boolean isKnown) {
        return new SiteSetup(site, site, false, 0, false, isKnown, WAIVER_MS);
    }
}
